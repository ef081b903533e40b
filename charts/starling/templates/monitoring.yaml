{{- /* Alerts and a dashboard. They are plain files, because their own templates must stay as they are. */}}
{{- with .Values.monitoring.prometheusRule }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "starling.name" (list $ "starling-alerts") | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- merge (include "starling.labels" $ | fromYaml) .labels $.Values.monitoring.labels | toYaml | nindent 4 }}
spec:
  groups:
    {{- range ($.Files.Get "monitoring/rules.yaml" | fromYaml).groups }}
    {{- if or $.Values.metrics.enabled (ne .name "starling-operator") }}
    {{- list . | toYaml | nindent 4 }}
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
{{- if and .Values.metrics.enabled (or .Values.monitoring.serviceMonitor.enabled .Values.monitoring.prometheusRule.enabled) }}
{{- $token := .Values.monitoring.serviceMonitor.tokenSecret }}
{{- if and (not $token) .Values.rbac.create }}
{{- /* OpenShift and Grafana Alloy refuse to read a token from a file, so it comes from a Secret. */}}
{{- $token = include "starling.name" (list . "starling-metrics-reader") }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $token | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "starling.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: {{ $token | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "starling.labels" . | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: {{ $token | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $token }}-token
  labels:
    {{- include "starling.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $token | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ $token | quote }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "starling.name" (list . "starling-operator") | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge (include "starling.labels" . | fromYaml) .Values.monitoring.labels .Values.monitoring.prometheusRule.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "starling.selector" . | nindent 6 }}
  endpoints:
    - port: metrics
      scheme: https
      interval: 15s
      # The operator's metrics have the namespace of their cluster.
      honorLabels: true
      tlsConfig:
        insecureSkipVerify: true
      {{- if $token }}
      authorization:
        credentials: {name: {{ quote $token }}, key: token}
      {{- else }}
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      {{- end }}
{{- end }}
{{- with .Values.monitoring.dashboard }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "starling.name" (list $ "starling-dashboard") | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- merge (include "starling.labels" $ | fromYaml) .labels | toYaml | nindent 4 }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  starling.json: |
    {{- $.Files.Get "monitoring/dashboard.json" | nindent 4 }}
{{- end }}
{{- end }}
