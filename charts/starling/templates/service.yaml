{{- if .Values.metrics.enabled }}
{{- range $path, $_ := .Files.Glob "files/service/*.yaml" }}
{{- $service := include "starling.object" (list $ $path) | fromYaml }}
{{- /* Unlike that of a release, the name of a Service must begin with a letter. */}}
{{- if regexMatch "^[0-9]" $service.metadata.name }}
{{- $_ := set $service.metadata "name" (print "s" $service.metadata.name) }}
{{- end }}
{{- $_ := set $service.spec "selector" (include "starling.selector" $ | fromYaml) }}
---
{{ toYaml $service }}
{{- end }}
{{- end }}
