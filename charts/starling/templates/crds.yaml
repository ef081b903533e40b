{{- if .Values.crds.enabled }}
{{- $installed := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "realtimeclusters.realtime.starling.dev" }}
{{- range dig "spec" "versions" (list) $installed }}
{{- if dig "properties" "spec" "properties" "gateway" "" .schema.openAPIV3Schema }}
{{- fail "the installed RealtimeCluster has old fields, such as spec.gateway. This upgrade would delete them from all clusters. Upgrade to the release ed88f1f2 first, whose manual says how to convert them." }}
{{- end }}
{{- end }}
{{- range $path, $_ := .Files.Glob "files/crds/*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- $meta := $crd.metadata }}
{{- $_ := set $meta "labels" (merge (include "starling.labels" $ | fromYaml) (default dict $meta.labels)) }}
{{- if $.Values.crds.keep }}
{{- $_ := set $meta "annotations" (merge (dict "helm.sh/resource-policy" "keep") (default dict $meta.annotations)) }}
{{- end }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
