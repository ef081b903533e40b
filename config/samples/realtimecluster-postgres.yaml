# A chat whose messages are kept for a year in PostgreSQL: see docs/database.md. The database's URL is
# in a Secret, such as the one that CloudNativePG creates:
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
    # Nobody proves who they are, so there are no authors who can change only their own messages.
    rules:
      - channels: ["*"]
        allow: [join, publish, presence, typing, history, edit]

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
