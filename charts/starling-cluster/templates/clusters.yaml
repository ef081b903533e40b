{{- range $name, $cluster := .Values.clusters }}
{{- $annotations := deepCopy (default dict $cluster.annotations) }}
{{- if include "starling-cluster.kept" (list $ $name) }}
{{- $_ := set $annotations "helm.sh/resource-policy" "keep" }}
{{- end }}
{{- $spec := deepCopy $cluster.spec }}
{{- /* If Helm set spec.replicas, upgrades and rollbacks would fail after `kubectl scale`, or undo it.
Instead, the operator sets it when this annotation changes. The field stays in `helm template`, which
Argo CD uses: there, a lookup returns no list. */}}
{{- if and (lookup "realtime.starling.dev/v1alpha1" "RealtimeCluster" $.Release.Namespace "") (hasKey $spec "replicas") }}
{{- $_ := set $annotations "realtime.starling.dev/replicas" (toString $spec.replicas) }}
{{- $_ := unset $spec "replicas" }}
{{- end }}
---
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: {{ $name | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- /* Helm sets managed-by in any case. The values replace the other two. */}}
    {{- $chart := printf "%s-%s" $.Chart.Name $.Chart.Version | replace "+" "_" }}
    {{- $labels := dict "app.kubernetes.io/instance" $.Release.Name "helm.sh/chart" $chart }}
    {{- $helm := dict "app.kubernetes.io/managed-by" $.Release.Service }}
    {{- mergeOverwrite $labels (default dict $.Values.labels) (default dict $cluster.labels) $helm | toYaml | nindent 4 }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
