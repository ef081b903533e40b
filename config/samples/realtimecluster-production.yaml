# A chat for production: signed tokens, rooms for members, and messages that are kept for a year.
# Write its secrets to the folder "secrets", and give them to Kubernetes and to your backend:
#   cp config/samples/realtimecluster-production.yaml cluster.yaml
#   starling init --database postgres://USER:PASSWORD@HOST:5432/DATABASE
#   kubectl create secret generic chat-db --from-file=secrets/chat-db
#   kubectl create secret generic chat-jwt --from-file=secrets/chat-jwt
#   kubectl create secret generic chat-api --from-file=secrets/chat-api
# Replace example.com with your domain, and start it:
#   kubectl apply -f cluster.yaml
# docs/operations.md says what else to do, and docs/configuration.md lists all settings.
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: chat
spec:
  # Three to ten gateways with about 10,000 connections each, half of their capacity.
  autoscaling:
    minReplicas: 3
    maxReplicas: 10
    targetConnections: 10000

  auth:
    type: JWT
    jwt:
      keys:
        - name: primary
          secretRef: {name: chat-jwt, key: key}
    # Keys for the HTTP API and the dashboard.
    apiKeysSecretRef: {name: chat-api, key: keys}
    allowedOrigins:
      - https://app.example.com
    # Without rules, every user can read and write in every channel.
    rules:
      - channels: ["user:{sub}"]
        allow: [join, history]
      # Your backend adds the members: see docs/rooms.md.
      - channels: ["chat:*"]
        allow: [join, publish, presence, typing, history]
        to: {type: Membership}

  storage:
    postgres:
      urlSecretRef: {name: chat-db, key: uri}
  history:
    rules:
      - channels: ["chat:*", "user:*"]
        keep: 8760h

  # To let your backend approve messages and send e-mails about unread ones, deploy its endpoints,
  # uncomment checks and webhooks, and create their Secret:
  #   starling init
  #   kubectl create secret generic chat-hooks --from-file=secrets/chat-hooks
  # checks:
  #   url: https://app.example.com/starling/checks
  #   secretRef: {name: chat-hooks, key: secret}
  #   messages: ["chat:*"]
  # webhooks:
  #   - url: https://app.example.com/starling/events
  #     secretRef: {name: chat-hooks, key: secret}
  #     events: [messages_unread]

  # Per gateway. To limit addresses too, first name your proxies: see docs/limits.md.
  rateLimits:
    perConnection:
      messagesPerSecond: 50
      messageBurst: 100
    perMember:
      messagesPerSecond: 100
      messageBurst: 200
    perChannel:
      messagesPerSecond: 1000
      messageBurst: 2000

  pod:
    resources:
      requests: {cpu: 500m, memory: 1Gi}
      limits: {memory: 1Gi}

  # Without ingressClassName, the default class serves it.
  ingress:
    host: chat.example.com
    annotations:
      # WebSocket connections stay open. Other load balancers: see docs/operations.md.
      nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
      nginx.ingress.kubernetes.io/proxy-send-timeout: "3600"
    tls:
      # kubectl create secret tls chat-tls --cert=FILE --key=FILE, or let cert-manager create it.
      secretName: chat-tls

  drain:
    # How long the load balancer takes to remove a gateway.
    deregister: 15s
    # 20,000 connections over 60 s are 333 new ones per second for the other gateways.
    window: 60s
