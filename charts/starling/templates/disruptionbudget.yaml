{{- /* With maxUnavailable, the budget of a single operator never blocks the drain of its node. */}}
{{- if (.Values.podDisruptionBudget).enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "starling.name" (list . "starling-operator") | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "starling.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "starling.selector" . | nindent 6 }}
{{- end }}
