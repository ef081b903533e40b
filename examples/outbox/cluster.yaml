# Public demo: anybody may watch the orders. Only the database publishes.
apiVersion: realtime.starling.dev/v1alpha1
kind: RealtimeCluster
metadata:
  name: shop
spec:
  replicas: 3
  auth:
    type: Anonymous
    allowedOrigins: ["http://localhost:8000"]
    rules: [{channels: [orders, "order:*"], allow: [join]}]
  storage:
    postgres: {urlSecretRef: {name: shop, key: DATABASE_URL}}
