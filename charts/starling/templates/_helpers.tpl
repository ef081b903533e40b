{{/* The start of all object names. */}}
{{- define "starling.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if contains $name .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The name of an object from config/default in this release: (list . "starling-operator"). */}}
{{- define "starling.name" -}}
{{- $root := index . 0 -}}
{{- printf "%s%s" (include "starling.fullname" $root) (trimPrefix "starling" (index . 1)) -}}
{{- end -}}

{{- define "starling.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "starling.name" (list . "starling-operator")) .Values.serviceAccount.name -}}
{{- else -}}
{{- required "serviceAccount.name must be set when serviceAccount.create is false" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* The labels that select the operator's pods. A selector cannot change, so they only depend on the
release's name. */}}
{{- define "starling.selector" -}}
app.kubernetes.io/name: starling-operator
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "starling.definition" -}}
{{- .Files.Get "files/crds/customresourcedefinition-realtimeclusters.realtime.starling.dev.yaml" -}}
{{- end -}}

{{/* A hash of the CustomResourceDefinition. As a label, it tells policy.yaml which release an object
is from. */}}
{{- define "starling.schema" -}}
{{- include "starling.definition" . | sha256sum | trunc 8 -}}
{{- end -}}

{{/* The paths of all fields in the spec of a CustomResourceDefinition, separated by spaces. */}}
{{- define "starling.definitionFields" -}}
{{- include "starling.fields" (list "spec" (first .spec.versions).schema.openAPIV3Schema.properties.spec) -}}
{{- end -}}

{{/* A path and the paths below it: (list "path" schema). A field with an enum is followed by path=value
for each value, and one with a pattern by path~pattern, in base64. Like the operator's list of
fields in use, paths end at Kubernetes' own types in spec.pod, which have a thousand fields. */}}
{{- define "starling.fields" -}}
{{- $path := index . 0 -}}
{{- $schema := index . 1 -}}
{{- $path -}}
{{- range (default $schema $schema.items).enum }} {{ $path }}={{ . }}{{ end -}}
{{- with (default $schema $schema.items).pattern }} {{ $path }}~{{ b64enc . }}{{ end -}}
{{- if or (not (hasPrefix "spec.pod." $path)) (eq $path "spec.pod.imagePullSecrets") -}}
{{- range $name, $field := (default $schema $schema.items).properties }} {{ include "starling.fields" (list (print $path "." $name) $field) }}{{ end -}}
{{- end -}}
{{- end -}}

{{- define "starling.labels" -}}
{{ include "starling.selector" . }}
app.kubernetes.io/part-of: starling
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
realtime.starling.dev/schema: {{ include "starling.schema" . | quote }}
{{- end -}}

{{- define "starling.image" -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- end -}}
{{- end -}}

{{/* An object from config/default with this release's name, labels and namespace: (list . "path").
References in roles and bindings are changed as well. */}}
{{- define "starling.object" -}}
{{- $root := index . 0 -}}
{{- $object := $root.Files.Get (index . 1) | fromYaml -}}
{{- $meta := $object.metadata -}}
{{- $_ := set $meta "name" (include "starling.name" (list $root $meta.name)) -}}
{{- $_ := set $meta "labels" (merge (include "starling.labels" $root | fromYaml) (default dict $meta.labels)) -}}
{{- if $meta.namespace -}}
{{- $_ := set $meta "namespace" $root.Release.Namespace -}}
{{- end -}}
{{- range $object.rules -}}
{{- if and .resourceNames (has "serviceaccounts" (default list .resources)) -}}
{{- $_ := set . "resourceNames" (list (include "starling.serviceAccountName" $root)) -}}
{{- end -}}
{{- end -}}
{{- if $object.roleRef -}}
{{- $_ := set $object.roleRef "name" (include "starling.name" (list $root $object.roleRef.name)) -}}
{{- range $object.subjects -}}
{{- $_ := set . "name" (include "starling.serviceAccountName" $root) -}}
{{- $_ := set . "namespace" $root.Release.Namespace -}}
{{- end -}}
{{- end -}}
{{- toYaml $object -}}
{{- end -}}
