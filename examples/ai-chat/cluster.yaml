# The gateways of the AI chat. The same file works on Kubernetes.
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: ai-chat
spec:
  replicas: 3
  auth:
    type: JWT
    jwt:
      keys:
        - name: primary
          secretRef: {name: ai-chat, key: SECRET}
    apiKeysSecretRef: {name: ai-chat, key: STARLING_KEY}
    # Members only reach their own chats, and the list of them.
    rules:
      - {channels: ["ai:{sub}:*"], allow: [join, history, stop]}
      - {channels: ["chats:{sub}"], allow: [join, history]}
  # For answers over 64 KiB.
  capacity: {messageBytes: 524288, sendQueueBytes: 2097152}
  storage:
    postgres:
      urlSecretRef: {name: ai-chat, key: DATABASE_URL}
  history:
    rules:
      - {channels: ["ai:*", "chats:*"], keep: forever, bytes: 4194304}
  observability:
    logLevel: Warn
