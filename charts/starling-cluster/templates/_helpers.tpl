{{/* Whether Helm keeps a cluster when the release is uninstalled: (list . "name"). An existing cluster that
a new release takes over is always kept, so that cleaning up after a failed installation doesn't
delete it. */}}
{{- define "starling-cluster.kept" -}}
{{- $root := index . 0 -}}
{{- $live := lookup "realtime.starling.dev/v1alpha1" "RealtimeCluster" $root.Release.Namespace (index . 1) -}}
{{- $kept := eq "keep" (dig "metadata" "annotations" "helm.sh/resource-policy" "" $live) -}}
{{- if or $root.Values.keep (and $live $root.Release.IsInstall) (and $kept (kindIs "invalid" $root.Values.keep)) -}}
true
{{- end -}}
{{- end -}}
