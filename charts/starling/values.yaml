# Replaces the chart's name in the names of objects.
nameOverride: ""
# Replaces the release's name at the start of all object names.
fullnameOverride: ""

image:
  # Repository of the image, which contains both the operator and the gateway.
  repository: ghcr.io/starling-realtime/starling
  # Tag of the image. If empty, the chart's appVersion.
  tag: ""
  # Digest of the image, such as `sha256:…`. It overrides the tag.
  digest: ""
  # Pull policy: `Always`, `IfNotPresent` or `Never`.
  pullPolicy: IfNotPresent

# Secrets for pulling the operator's image, each as `name: …`. Gateways use those in
# `spec.pod.imagePullSecrets` of their cluster.
imagePullSecrets: []

# Gateway image for clusters without `spec.pod.image`. If empty, the operator's image, so that
# upgrading this chart also updates the gateways.
defaultImage: ""

# Images that clusters may use for containers and volumes. Gateways may also use the default one.
# Each is a full name, or a prefix that ends in `*`, such as `registry.example.com/starling:*`.
# `null` allows all, `[]` none.
allowedImages: null
# Names of Secrets that clusters may use, in the same form, such as `starling-*`. `null` allows all,
# `[]` none. See docs/kubernetes.md.
allowedSecrets: null
# Names of ConfigMaps that clusters may use, in the same form. `null` means the same names as in
# `allowedSecrets`.
allowedConfigMaps: null
# Names of ServiceAccounts that clusters may run as, in the same form. Whoever may change a cluster
# gets all rights of these accounts in its namespace.
allowedServiceAccounts: []
# Types of volumes that clusters may use, such as `csi` or `persistentVolumeClaim`, besides
# `configMap`, `downwardAPI`, `emptyDir`, `image`, `projected` and `secret`.
allowedVolumeTypes: []
# Level of the Pod Security Standards that the pods of clusters must meet: `restricted`, `baseline`
# or `privileged`.
podSecurity: restricted

# Namespaces to watch. The operator only has permissions in these. `null` means all.
watchNamespaces: null

# Number of operators. Only one is active; the others are on standby.
replicas: 1

podDisruptionBudget:
  # Create a PodDisruptionBudget, so that draining nodes evicts one operator at a time. It only has
  # an effect with two or more `replicas`.
  enabled: false

log:
  # Log format: `json` or `console`.
  format: json
  # Minimum log level: `debug`, `info`, `warn` or `error`.
  level: info

# Maximum number of clusters reconciled in parallel.
concurrency: 4

metrics:
  # Serve the operator's metrics over TLS, to authorized clients. See the README.
  enabled: true

monitoring:
  # Labels by which the Prometheus operator selects monitors and rules. kube-prometheus-stack needs
  # `release:` and the name of its release.
  labels: {}
  # Namespaces from which Prometheus may connect to gateways, besides the operator's own.
  namespaces: []
  serviceMonitor:
    # Create a ServiceMonitor for the operator. Requires the Prometheus operator. Always created
    # with `prometheusRule`, whose alerts need the operator's metrics.
    enabled: false
    # Secret whose key `token` may read the operator's metrics. If empty, the chart creates one.
    # With `rbac.create=false`, it cannot, and Prometheus sends its own token.
    tokenSecret: ""
  prometheusRule:
    # Create a PrometheusRule with alerts for the operator and the gateways.
    # Requires the Prometheus operator.
    enabled: false
    # More labels of the PrometheusRule.
    labels: {}
  dashboard:
    # Create a ConfigMap with a Grafana dashboard, for Grafana's sidecar.
    enabled: false
    # Labels by which the sidecar finds it.
    labels:
      grafana_dashboard: "1"
    # Annotations, such as the Grafana folder.
    annotations: {}

crds:
  # Install the CustomResourceDefinition. If false, install it before this chart.
  enabled: true
  # Keep the CustomResourceDefinition when the release is uninstalled. If false, all
  # RealtimeClusters and their gateways are deleted as well.
  keep: true
  # Refuse a rollback or downgrade that would erase fields that clusters use. This creates a
  # ValidatingAdmissionPolicy.
  protect: true

serviceAccount:
  # Create the operator's ServiceAccount.
  create: true
  # Name of the ServiceAccount. If empty, it is derived from the release's name.
  name: ""
  # Annotations of the ServiceAccount.
  annotations: {}

rbac:
  # Create roles and bindings. If false, create them yourself.
  create: true
  # Add RealtimeClusters to the default roles `view` and `edit`, and create a role for
  # `kubectl starling status`.
  aggregate: true

# Resource requests and limits of the operator.
resources:
  requests:
    cpu: 20m
    memory: 64Mi
  limits:
    memory: 256Mi

# Labels of the operator's pods.
podLabels: {}
# Annotations of the operator's pods.
podAnnotations: {}
# Node labels that the operator's pods require.
nodeSelector: {}
# Node taints that the operator's pods tolerate. Unless these say otherwise, a pod leaves a failed
# node after 30 s.
tolerations: []
# Affinity of the operator's pods.
affinity: {}
# Topology spread constraints of the operator's pods.
topologySpreadConstraints: []
# PriorityClass of the operator's pods.
priorityClassName: ""
