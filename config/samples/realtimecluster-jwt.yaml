# Clients sign in with a token (JWT), and backends use the HTTP API with a key. Write both secrets to
# the folder "secrets", and give them to your backend:
#   cp config/samples/realtimecluster-jwt.yaml cluster.yaml
#   starling init
# On Kubernetes:
#   kubectl create secret generic chat-jwt --from-file=secrets/chat-jwt
#   kubectl create secret generic chat-api --from-file=secrets/chat-api
#   kubectl apply -f cluster.yaml
# Without Kubernetes:
#   starling up -f cluster.yaml --secrets secrets
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: chat
spec:
  replicas: 3

  auth:
    type: JWT
    jwt:
      keys:
        - name: primary
          secretRef:
            name: chat-jwt
            key: key
    apiKeysSecretRef:
      name: chat-api
      key: keys
    # Other web origins than the cluster's own whose pages may connect.
    allowedOrigins:
      - https://app.example.com
      - https://*.preview.example.com
    # For any other channel, a member needs a token that lists it in "channels".
    rules:
      - {channels: ["user:{sub}"], allow: [join, presence, history]}
      - {channels: ["public:*"], allow: [join, publish, presence, typing, history]}

  capacity:
    connections: 20000
    # Enough for the people behind one company's address.
    connectionsPerAddress: 1000
    channelsPerConnection: 50
    messageBytes: 32768
