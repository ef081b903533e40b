---
# Source: starling/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: starling-operator
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: devel
    helm.sh/chart: starling-0.1.0
    realtime.starling.dev/schema: HASH
  name: starling-operator
  namespace: starling-system
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: starling
      app.kubernetes.io/name: starling-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: starling
        app.kubernetes.io/name: starling-operator
    spec:
      containers:
      - args:
        - --log-format=json
        - --log-level=info
        - --concurrency=4
        - --metrics-listen=0
        command:
        - /usr/local/bin/starling-operator
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        image: ghcr.io/starling-realtime/starling:devel
        imagePullPolicy: IfNotPresent
        livenessProbe:
          httpGet:
            path: /healthz
            port: probes
          periodSeconds: 20
        name: operator
        ports:
        - containerPort: 8443
          name: metrics
        - containerPort: 8081
          name: probes
        readinessProbe:
          httpGet:
            path: /readyz
            port: probes
          periodSeconds: 5
          timeoutSeconds: 2
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 20m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: somebody
      terminationGracePeriodSeconds: 30
      tolerations:
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
        tolerationSeconds: 30
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 30
