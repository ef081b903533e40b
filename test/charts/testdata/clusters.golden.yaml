---
# Source: starling-cluster/templates/clusters.yaml
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: "alerts"
  namespace: "starling-system"
  labels:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: starling-cluster-0.1.0
    team: chat
  annotations:
    helm.sh/resource-policy: keep
spec:
  auth:
    jwt:
      keys:
      - name: primary
        secretRef:
          key: key
          name: alerts-jwt
    type: JWT
  pod:
    resources:
      limits:
        cpu: 2
        memory: 2Gi
---
# Source: starling-cluster/templates/clusters.yaml
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: "chat"
  namespace: "starling-system"
  labels:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: starling-cluster-0.1.0
    team: chat
    tier: free
  annotations:
    example.com/note: hello
    helm.sh/resource-policy: keep
spec:
  auth:
    type: Anonymous
  replicas: 3
