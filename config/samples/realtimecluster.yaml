# Public demo: three gateways that anybody may connect to, to try Starling:
#   starling up -f config/samples/realtimecluster.yaml
#   kubectl apply -f config/samples/realtimecluster.yaml
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: chat
spec:
  replicas: 3

  auth:
    # Clients choose their own member ID. See realtimecluster-jwt.yaml for signed tokens.
    type: Anonymous
    # Your own pages may connect from any port of localhost.
    allowedOrigins: ["loopback://*"]
    # Everybody may do everything, also change messages: without tokens, gateways don't know their authors.
    rules:
      - channels: ["*"]
        allow: [join, publish, presence, typing, history, edit]

  # Keep the latest messages of every channel for an hour. Clients that reconnect get what they missed.
  history:
    rules:
      - channels: ["*"]
        seconds: 3600

  # Serve a chat page at /.
  demo: true
