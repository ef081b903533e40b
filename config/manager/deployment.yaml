apiVersion: apps/v1
kind: Deployment
metadata:
  name: starling-operator
  namespace: starling-system
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: starling-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: starling-operator
    spec:
      serviceAccountName: starling-operator
      # More than the operator takes to give back its Lease.
      terminationGracePeriodSeconds: 30
      # By default, it would stay on a failed node for five minutes, and nothing would roll out.
      tolerations:
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: starling
          command: [/usr/local/bin/starling-operator]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - name: metrics
              containerPort: 8443
            - name: probes
              containerPort: 8081
          livenessProbe:
            httpGet:
              path: /healthz
              port: probes
            periodSeconds: 20
          readinessProbe:
            httpGet:
              path: /readyz
              port: probes
            periodSeconds: 5
            timeoutSeconds: 2
          resources:
            requests:
              cpu: 20m
              memory: 64Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
