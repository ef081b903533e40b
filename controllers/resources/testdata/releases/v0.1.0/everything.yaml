selector:
  matchLabels:
    app.kubernetes.io/name: starling-gateway
    realtime.starling.dev/cluster: chat
template:
  metadata:
    annotations:
      example.com/a: b
      realtime.starling.dev/config-hash: 73c08a4a74dd
    labels:
      app.kubernetes.io/instance: chat
      app.kubernetes.io/managed-by: starling-operator
      app.kubernetes.io/name: starling-gateway
      app.kubernetes.io/part-of: starling
      realtime.starling.dev/cluster: chat
      team: chat
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchExpressions:
            - key: arch
              operator: In
              values:
              - amd64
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
      - --secrets=/etc/starling/secrets
      command:
      - /usr/local/bin/starling
      env:
      - name: STARLING_SPEC
        value: '{"auth":{"type":"JWT","rules":[{"channels":["public-*"],"allow":["join","presence"]},{"channels":["user:{sub}"],"allow":["join","publish","presence","typing"],"to":{"type":"Member"}},{"channels":["*"],"allow":["join","publish"],"to":{"type":"Claim","claim":"role","values":["admin"]}}],"jwt":{"keys":[{"name":"primary","secretRef":{"name":"chat-jwt","key":"key"}}]}},"presence":{"disconnectGrace":"7s","nodeGrace":"12s"},"typing":{"ttl":"0s"},"capacity":{"connections":1000,"connectionsPerAddress":100,"channels":1000,"channelsPerConnection":10,"presenceEntries":10000,"joinsPerSecond":100,"acceptPerSecond":500,"messageBytes":65536,"sendQueueBytes":65536,"linkQueueBytes":1048576},"rateLimits":{"perConnection":{"messagesPerSecond":50,"messageBurst":100,"joinsPerSecond":10},"perMember":{"messagesPerSecond":60},"perChannel":{"messagesPerSecond":1000,"messageBurst":2000},"perAddress":{"connectionsPerSecond":20,"connectionBurst":200}},"trustedProxies":["10.0.0.0/8","fd00::/8"],"drain":{"deregister":"15s","window":"120s","close":"10s"},"demo":true}'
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
      - name: GOMEMLIMIT
        value: "3865470566"
      - name: POD_NAMESPACE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.namespace
      image: registry.example.com/gateway:v1
      imagePullPolicy: Always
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
      resources:
        limits:
          memory: 4Gi
        requests:
          cpu: "2"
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
      - mountPath: /etc/starling/secrets/chat-jwt
        name: secrets-c30677a3fb4e
        readOnly: true
    enableServiceLinks: false
    imagePullSecrets:
    - name: registry
    nodeSelector:
      disk: ssd
    priorityClassName: high
    securityContext:
      runAsNonRoot: true
      seccompProfile:
        type: RuntimeDefault
    serviceAccountName: chat-gateway
    terminationGracePeriodSeconds: 155
    tolerations:
    - key: a
      operator: Exists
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
      maxSkew: 2
      topologyKey: rack
      whenUnsatisfiable: DoNotSchedule
    volumes:
    - name: mesh-key
      secret:
        defaultMode: 292
        items:
        - key: key
          path: keys
        secretName: own-mesh
    - name: secrets-c30677a3fb4e
      projected:
        defaultMode: 0
        sources:
        - downwardAPI:
            items:
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
              path: '@mounted'
        - secret:
            name: chat-jwt
        - secret:
            items:
            - key: key
              mode: 292
              path: key
            name: chat-jwt
            optional: true
