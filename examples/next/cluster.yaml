# The settings of your gateways. docs/configuration.md in Starling's repository lists them all.
# Each secretRef's key names a variable in .env, or in the environment.
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: chat
spec:
  auth:
    # Clients need a token that your backend has signed.
    type: JWT
    jwt:
      keys: [{name: primary, secretRef: {name: chat, key: TOKEN_SECRET}}]
    apiKeysSecretRef: {name: chat, key: STARLING_KEY}
    # Pages that may connect, besides those at the gateways' own address.
    allowedOrigins: []
    rules:
      # Only a room's members may use it. Your backend adds them.
      - channels: ["chat:*"]
        allow: [join, presence, history]
        to: {type: Membership}
      # New members have the role "member". With a role that is not listed here, they can only read.
      - channels: ["chat:*"]
        allow: [publish, typing]
        to: {type: Membership, roles: [member, moderator]}
      # Moderators can also delete the messages of others.
      - channels: ["chat:*"]
        allow: [delete]
        to: {type: Membership, roles: [moderator]}
  storage:
    postgres:
      urlSecretRef: {name: chat, key: STARLING_DATABASE_URL}
  history:
    rules:
      # Keep all messages, show who has seen them, tell people about mentions and replies, and allow files and quotes.
      - {channels: ["chat:*"], keep: forever, shareReads: true, notify: true, files: true, quotes: true}
  # Your backend approves each message and edit.
  checks:
    url: "http://127.0.0.1:3000/starling/checks"
    secretRef: {name: chat, key: WEBHOOK_SECRET}
    allowPrivateNetworks: true
    messages: ["chat:*"]
  webhooks:
    - url: "http://127.0.0.1:3000/starling/events"
      secretRef: {name: chat, key: WEBHOOK_SECRET}
      allowPrivateNetworks: true
      # Your backend hears who has missed a message, and can send an e-mail or a push notification.
      events: [messages_unread]
  rateLimits:
    perMember: {messagesPerSecond: 10, messageBurst: 100}
  capacity: {connectionsPerMember: 100}
