# Public demo: a chat that anybody may join under any name, and whose messages are kept for a year in
# PostgreSQL. For real users, start from realtimecluster-production.yaml. The database's URL is in a Secret,
# such as the one that CloudNativePG creates:
#   kubectl create secret generic chat-db --from-literal=uri=postgres://USER:PASSWORD@HOST:5432/DATABASE
# Without Kubernetes, it is a file, here for a server on the same machine:
#   createdb chat
#   cp config/samples/realtimecluster-postgres.yaml cluster.yaml
#   starling init --database postgres:///chat
#   starling up -f cluster.yaml --secrets secrets
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: chat
spec:
  replicas: 3

  auth:
    type: Anonymous
    # Nobody proves who they are, so nobody may change a stored message.
    rules:
      - channels: ["*"]
        allow: [join, publish, presence, typing, history]

  storage:
    postgres:
      urlSecretRef:
        name: chat-db
        key: uri

  history:
    rules:
      - channels: ["*"]
        keep: 8760h

  # Serve a chat page at /.
  demo: true
