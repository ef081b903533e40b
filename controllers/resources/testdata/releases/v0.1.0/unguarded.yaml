selector:
  matchLabels:
    app.kubernetes.io/name: starling-gateway
    realtime.starling.dev/cluster: chat
template:
  metadata:
    annotations:
      realtime.starling.dev/config-hash: afcfa20b3773
    labels:
      app.kubernetes.io/instance: chat
      app.kubernetes.io/managed-by: starling-operator
      app.kubernetes.io/name: starling-gateway
      app.kubernetes.io/part-of: starling
      realtime.starling.dev/cluster: chat
  spec:
    affinity:
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
        - podAffinityTerm:
            labelSelector:
              matchLabels:
                app.kubernetes.io/name: starling-gateway
                realtime.starling.dev/cluster: chat
            matchLabelKeys:
            - pod-template-hash
            topologyKey: kubernetes.io/hostname
          weight: 100
        - podAffinityTerm:
            labelSelector:
              matchLabels:
                app.kubernetes.io/name: starling-gateway
                realtime.starling.dev/cluster: chat
            matchLabelKeys:
            - pod-template-hash
            topologyKey: topology.kubernetes.io/zone
          weight: 50
    automountServiceAccountToken: false
    containers:
    - args:
      - gateway
      - --cluster=chat
      - --listen=:8080
      - --admin-listen=:9090
      - --mesh-listen=:7946
      - --join=chat-gateway-mesh.$(POD_NAMESPACE).svc:7946
      - --mesh-key-file=/etc/starling/mesh/keys
      - --log-format=json
      command:
      - /usr/local/bin/starling
      env:
      - name: STARLING_SPEC
        value: '{"auth":{"type":"Anonymous"},"drain":{"deregister":"5s","window":"30s","close":"5s"}}'
      - name: STARLING_NODE_NAME
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.name
      - name: STARLING_MESH_ADVERTISE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: status.podIP
      - name: POD_NAMESPACE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.namespace
      image: registry.example.com/gateway:v1
      livenessProbe:
        failureThreshold: 3
        httpGet:
          path: /healthz
          port: admin
        periodSeconds: 10
        timeoutSeconds: 5
      name: gateway
      ports:
      - containerPort: 8080
        name: client
        protocol: TCP
      - containerPort: 9090
        name: admin
        protocol: TCP
      - containerPort: 7946
        name: mesh
        protocol: TCP
      - containerPort: 7946
        name: mesh-udp
        protocol: UDP
      readinessProbe:
        failureThreshold: 2
        httpGet:
          path: /readyz
          port: admin
        periodSeconds: 1
        timeoutSeconds: 1
      resources: {}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
      - mountPath: /etc/starling/mesh
        name: mesh-key
        readOnly: true
    enableServiceLinks: false
    securityContext:
      runAsNonRoot: true
      seccompProfile:
        type: RuntimeDefault
    serviceAccountName: chat-gateway
    terminationGracePeriodSeconds: 50
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 30
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 30
    topologySpreadConstraints:
    - labelSelector:
        matchLabels:
          app.kubernetes.io/name: starling-gateway
          realtime.starling.dev/cluster: chat
      matchLabelKeys:
      - pod-template-hash
      maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
    volumes:
    - name: mesh-key
      secret:
        defaultMode: 292
        items:
        - key: keys
          path: keys
        secretName: chat-gateway-mesh-key
