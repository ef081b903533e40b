{{- /* The Deployment from config/default, changed according to the values. */}}
{{- $deployment := include "starling.object" (list . "files/deployment/deployment-starling-operator.yaml") | fromYaml }}
{{- $selector := include "starling.selector" . | fromYaml }}
{{- $_ := set $deployment.spec "replicas" .Values.replicas }}
{{- $_ := set $deployment.spec.selector "matchLabels" $selector }}
{{- $template := $deployment.spec.template }}
{{- $_ := set $template.metadata "labels" (merge (deepCopy $selector) .Values.podLabels (default dict $template.metadata.labels)) }}
{{- with .Values.podAnnotations }}
{{- $_ := set $template.metadata "annotations" . }}
{{- end }}
{{- $pod := $template.spec }}
{{- $_ := set $pod "serviceAccountName" (include "starling.serviceAccountName" .) }}
{{- /* The tolerations for a failed node stay, unless the values cover their taint. */}}
{{- $tolerations := default list .Values.tolerations }}
{{- range $own := $pod.tolerations }}
{{- $covered := false }}
{{- range $.Values.tolerations }}
{{- $covered = or $covered (and (eq (default $own.key .key) $own.key) (eq (default $own.effect .effect) $own.effect)) }}
{{- end }}
{{- if not $covered }}
{{- $tolerations = append $tolerations $own }}
{{- end }}
{{- end }}
{{- $_ := set $pod "tolerations" $tolerations }}
{{- range $field := list "imagePullSecrets" "nodeSelector" "affinity" "topologySpreadConstraints" "priorityClassName" }}
{{- with get $.Values $field }}
{{- $_ := set $pod $field . }}
{{- end }}
{{- end }}
{{- $operator := first $pod.containers }}
{{- $_ := set $operator "image" (include "starling.image" .) }}
{{- $_ := set $operator "imagePullPolicy" .Values.image.pullPolicy }}
{{- $_ := set $operator "resources" .Values.resources }}
{{- $args := list (printf "--log-format=%s" .Values.log.format) (printf "--log-level=%s" .Values.log.level) }}
{{- $args = append $args (printf "--concurrency=%d" (int .Values.concurrency)) }}
{{- with .Values.watchNamespaces }}
{{- $args = append $args (printf "--namespaces=%s" (join "," .)) }}
{{- end }}
{{- with .Values.defaultImage }}
{{- $args = append $args (printf "--default-image=%s" .) }}
{{- end }}
{{- range $flag, $allowed := dict "allowed-images" .Values.allowedImages "allowed-secrets" .Values.allowedSecrets "allowed-config-maps" .Values.allowedConfigMaps }}
{{- if not (kindIs "invalid" $allowed) }}
{{- $args = append $args (printf "--%s=%s" $flag (join "," $allowed)) }}
{{- end }}
{{- end }}
{{- with .Values.allowedServiceAccounts }}
{{- $args = append $args (printf "--allowed-service-accounts=%s" (join "," .)) }}
{{- end }}
{{- with .Values.allowedVolumeTypes }}
{{- $args = append $args (printf "--allowed-volume-types=%s" (join "," .)) }}
{{- end }}
{{- /* `helm upgrade --reuse-values` leaves out values that are new. */}}
{{- if ne (default "restricted" .Values.podSecurity) "restricted" }}
{{- $args = append $args (printf "--pod-security=%s" .Values.podSecurity) }}
{{- end }}
{{- with merge (dict) .Values.monitoring.labels .Values.monitoring.prometheusRule.labels }}
{{- $labels := list }}
{{- range $key, $value := . }}
{{- $labels = append $labels (printf "%s=%v" $key $value) }}
{{- end }}
{{- $args = append $args (printf "--monitor-labels=%s" (join "," $labels)) }}
{{- end }}
{{- with .Values.monitoring.namespaces }}
{{- $args = append $args (printf "--monitoring-namespaces=%s" (join "," .)) }}
{{- end }}
{{- if not .Values.metrics.enabled }}
{{- $args = append $args "--metrics-listen=0" }}
{{- end }}
{{- $_ := set $operator "args" (concat (default list $operator.args) $args) }}
{{- toYaml $deployment }}
