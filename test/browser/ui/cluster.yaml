# It has no checks, so members can publish any JSON.
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: components
spec:
  replicas: 1
  auth:
    type: JWT
    jwt:
      keys:
        - name: primary
          secretRef: {name: chat, key: TOKEN_SECRET}
    apiKeysSecretRef: {name: chat, key: STARLING_KEY}
    rules:
      - {channels: ["chat:*"], allow: [join, presence, history], to: {type: Membership}}
      - {channels: ["chat:*"], allow: [publish, typing], to: {type: Membership, roles: [member, moderator]}}
      - {channels: ["chat:*"], allow: [delete], to: {type: Membership, roles: [moderator]}}
  storage:
    postgres:
      urlSecretRef: {name: chat, key: DATABASE_URL}
  history:
    rules:
      - {channels: ["chat:*"], keep: 8760h, shareReads: true}
