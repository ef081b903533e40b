{{- /* A rollback applies an earlier CustomResourceDefinition, and Kubernetes then erases the fields that
it lacks from all clusters. Values that it does not accept stay, and crash the earlier gateways. This
policy refuses both. The operator lists the fields and values in use in an annotation of its
ServiceAccount.

Helm goes on with the other objects after a refusal, so the policy also refuses an operator, and its
roles, from a release that lacks such a field. For that, it remembers what each earlier schema lacks.
Its name changes with the schema, so that a refused rollback does not replace it. */}}
{{- if and .Values.crds.enabled .Values.crds.protect }}
{{- $label := "realtime.starling.dev/schema" }}
{{- $annotation := "realtime.starling.dev/missing-fields" }}
{{- $schema := include "starling.schema" . }}
{{- $prefix := include "starling.name" (list . "starling-fields-") }}
{{- $missing := dict }}
{{- with lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "realtimeclusters.realtime.starling.dev" }}
{{- $installed := dig "metadata" "labels" $label "none" . }}
{{- $policy := lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicy" "" (print $prefix $installed) }}
{{- $missing = dig "metadata" "annotations" $annotation "{}" $policy | fromJson }}
{{- $_ := set $missing $installed list }}
{{- $known := include "starling.definitionFields" . | splitList " " }}
{{- $own := include "starling.definition" $ | fromYaml | include "starling.definitionFields" | splitList " " }}
{{- /* The fields and values that are new, and the patterns that they replace. */}}
{{- $changes := list }}
{{- range $own }}
{{- if not (or (has . $known) (contains "~" .)) }}
{{- $changes = append $changes . }}
{{- end }}
{{- end }}
{{- range $known }}
{{- if and (contains "~" .) (not (has . $own)) }}
{{- $changes = append $changes . }}
{{- end }}
{{- end }}
{{- range $earlier, $fields := $missing }}
{{- $_ := set $missing $earlier (concat $fields $changes | uniq | default list) }}
{{- end }}
{{- $_ := unset $missing $schema }}
{{- end }}
{{- $pairs := list }}
{{- $patterns := list }}
{{- range $earlier, $fields := $missing }}
{{- range $fields }}
{{- $parts := splitList "~" . }}
{{- if gt (len $parts) 1 }}
{{- $patterns = append $patterns (list (print $earlier " " (first $parts)) (last $parts | b64dec)) }}
{{- else }}
{{- $pairs = append $pairs (print $earlier " " .) }}
{{- end }}
{{- end }}
{{- end }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $prefix }}{{ $schema }}
  labels:
    {{- include "starling.labels" . | nindent 4 }}
  annotations:
    {{ $annotation }}: {{ toJson $missing | quote }}
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: v1, kind: ServiceAccount}
  matchConstraints:
    objectSelector:
      matchLabels:
        app.kubernetes.io/instance: {{ .Release.Name | quote }}
        {{ $label }}: {{ quote $schema }}
    resourceRules:
      - {operations: [UPDATE], apiGroups: [apiextensions.k8s.io], apiVersions: [v1], resources: [customresourcedefinitions]}
      - {operations: [UPDATE], apiGroups: [apps], apiVersions: [v1], resources: [deployments]}
      - {operations: [UPDATE], apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [roles, clusterroles]}
  matchConditions:
    - name: not-the-same-role
      expression: "!has(object.rules) || !has(oldObject.rules) || object.rules != oldObject.rules"
  variables:
    # Entries such as "spec.history.rules.keep in web/chat" and "spec.auth.type = JWT in web/chat".
    - name: used
      expression: >-
        params.metadata.?annotations[?'realtime.starling.dev/fields-in-use'].orValue('').split(', ').filter(e, e != '')
    # CEL has no recursion, so each level of the schema is a step.
    - name: undefined
      expression: >-
        variables.used.filter(e, [e.split(' ')[0].split('.')].all(path,
        object.spec.versions.map(v, v.schema.openAPIV3Schema)
        {{- range until 8 }}
        .map(s, size(path) <= {{ . }} ? s : s.?items.orValue(s).?properties[?path[{{ . }}]].orValue({}))
        {{- end }}
        .all(s, e.split(' ')[1] != '=' ? size(s) == 0 : [s.?items.orValue(s)].all(v,
        has(v.enum) && !(e.split(' ')[2] in v.enum) || has(v.pattern) && !e.split(' ')[2].matches(v.pattern)))))
    - name: unsupported
      expression: >-
        variables.used.filter(e,
        [object.metadata.?labels[?'{{ $label }}'].orValue('none') + ' ' + e.split(' ')[0]].all(field,
        e.split(' ')[1] != '=' ? field in {{ toJson $pairs }} :
        !(field in {{ toJson $pairs }}) && (field + '=' + e.split(' ')[2] in {{ toJson $pairs }}
        {{- range $patterns }}
        || field == {{ toJson (first .) }} && !e.split(' ')[2].matches({{ toJson (last .) }})
        {{- end }})))
    - name: lost
      expression: "request.kind.kind == 'CustomResourceDefinition' ? variables.undefined : variables.unsupported"
  validations:
    - expression: size(variables.lost) == 0
      message: this release of Starling would erase fields that clusters use
      messageExpression: >-
        'this release of Starling would erase fields that clusters use: ' + variables.lost.join(', ') +
        '. Remove them first, or return to the newer release'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $prefix }}{{ $schema }}
  labels:
    {{- include "starling.labels" . | nindent 4 }}
spec:
  policyName: {{ $prefix }}{{ $schema }}
  validationActions: [Deny]
  paramRef:
    name: {{ include "starling.serviceAccountName" . | quote }}
    namespace: {{ .Release.Namespace | quote }}
    parameterNotFoundAction: Allow
{{- end }}
