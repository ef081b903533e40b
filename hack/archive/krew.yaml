apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: starling
spec:
  caveats: |
    It needs the permissions of the ClusterRole starling-realtimecluster-status-reader, which is
    installed with the operator:

      kubectl create rolebinding starling-status --user=NAME --namespace=NAMESPACE \
        --clusterrole=starling-realtimecluster-status-reader

    See https://github.com/starling-realtime/starling/blob/main/docs/operations.md#dashboard
  description: |
    Shows the gateways of a Starling RealtimeCluster: readiness, connections, members, channels,
    message rates, latency, drains, and missing connections between gateways. It reads the
    status of each pod through the API server, so it needs no direct access to the cluster's
    network.
  homepage: https://github.com/starling-realtime/starling
  platforms:
{{- range .Archives}}
  - bin: {{.Program}}
    files:
    - from: {{.Program}}
      to: .
    - from: LICENSE
      to: .
    selector:
      matchLabels:
        arch: {{.Arch}}
        os: {{.OS}}
    sha256: {{.Sum}}
    uri: https://github.com/starling-realtime/starling/releases/download/{{$.Version}}/{{.File}}
{{- end}}
  shortDescription: Show the gateways of RealtimeClusters
  version: {{.Version}}
