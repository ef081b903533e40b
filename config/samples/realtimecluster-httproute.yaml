# Behind a Gateway of the Gateway API, whose CustomResourceDefinitions must be installed.
# Write the key for tokens to the folder "secrets", and give it to Kubernetes and to your backend:
#   cp config/samples/realtimecluster-httproute.yaml cluster.yaml
#   starling init
#   kubectl create secret generic chat-jwt --from-file=secrets/chat-jwt
#   kubectl apply -f cluster.yaml
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: chat
spec:
  auth:
    type: JWT
    jwt:
      keys: [{name: primary, secretRef: {name: chat-jwt, key: key}}]
    allowedOrigins: [https://app.example.com]
    # Each member may use their own channel, and those that their token's "channels" lists.
    rules:
      - {channels: ["user:{sub}"], allow: [join, presence, history]}
  httpRoute:
    parentRefs:
      - name: public
        namespace: infra
        sectionName: https
    hostnames:
      - chat.example.com
