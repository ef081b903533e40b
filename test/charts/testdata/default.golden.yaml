---
# Source: starling/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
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

---
# Source: starling/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: starling-operator
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: devel
    helm.sh/chart: starling-0.1.0
    realtime.starling.dev/schema: HASH
  name: starling-metrics-reader
rules:
- nonResourceURLs:
  - /metrics
  verbs:
  - get
---
# Source: starling/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: starling-operator
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: devel
    helm.sh/chart: starling-0.1.0
    realtime.starling.dev/schema: HASH
  name: starling-operator-metrics-auth
rules:
- apiGroups:
  - authentication.k8s.io
  resources:
  - tokenreviews
  verbs:
  - create
- apiGroups:
  - authorization.k8s.io
  resources:
  - subjectaccessreviews
  verbs:
  - create
---
# Source: starling/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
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
rules:
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
  - list
  - patch
  - watch
- apiGroups:
  - ""
  resources:
  - pods/status
  verbs:
  - patch
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
  - get
  - patch
- apiGroups:
  - ""
  resources:
  - serviceaccounts
  - services
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - apps
  resources:
  - deployments
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - apps
  resources:
  - replicasets
  verbs:
  - list
- apiGroups:
  - discovery.k8s.io
  resources:
  - endpointslices
  verbs:
  - list
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - gateway.networking.k8s.io
  resources:
  - httproutes
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - monitoring.coreos.com
  resources:
  - podmonitors
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - networking.k8s.io
  resources:
  - ingresses
  - networkpolicies
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - realtime.starling.dev
  resources:
  - realtimeclusters
  verbs:
  - get
  - list
  - patch
  - watch
- apiGroups:
  - realtime.starling.dev
  resources:
  - realtimeclusters/finalizers
  verbs:
  - update
- apiGroups:
  - realtime.starling.dev
  resources:
  - realtimeclusters/status
  verbs:
  - patch
---
# Source: starling/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: starling-operator
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: devel
    helm.sh/chart: starling-0.1.0
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    realtime.starling.dev/schema: HASH
  name: starling-realtimecluster-editor
rules:
- apiGroups:
  - realtime.starling.dev
  resources:
  - realtimeclusters
  verbs:
  - create
  - update
  - patch
  - delete
  - deletecollection
- apiGroups:
  - realtime.starling.dev
  resources:
  - realtimeclusters/scale
  verbs:
  - update
  - patch
---
# Source: starling/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: starling-operator
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: devel
    helm.sh/chart: starling-0.1.0
    realtime.starling.dev/schema: HASH
  name: starling-realtimecluster-status-reader
rules:
- apiGroups:
  - realtime.starling.dev
  resources:
  - realtimeclusters
  verbs:
  - get
  - list
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - pods/proxy
  verbs:
  - get
---
# Source: starling/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: starling-operator
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: devel
    helm.sh/chart: starling-0.1.0
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    realtime.starling.dev/schema: HASH
  name: starling-realtimecluster-viewer
rules:
- apiGroups:
  - realtime.starling.dev
  resources:
  - realtimeclusters
  - realtimeclusters/status
  - realtimeclusters/scale
  verbs:
  - get
  - list
  - watch
---
# Source: starling/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: starling-operator
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: devel
    helm.sh/chart: starling-0.1.0
    realtime.starling.dev/schema: HASH
  name: starling-operator-metrics-auth
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: starling-operator-metrics-auth
subjects:
- kind: ServiceAccount
  name: starling-operator
  namespace: starling-system
---
# Source: starling/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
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
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: starling-operator
subjects:
- kind: ServiceAccount
  name: starling-operator
  namespace: starling-system
---
# Source: starling/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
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
rules:
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - starling-operator
  resources:
  - leases
  verbs:
  - get
  - update
- apiGroups:
  - ""
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
- apiGroups:
  - ""
  resourceNames:
  - starling-operator
  resources:
  - serviceaccounts
  verbs:
  - patch
---
# Source: starling/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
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
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: starling-operator
subjects:
- kind: ServiceAccount
  name: starling-operator
  namespace: starling-system

---
# Source: starling/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: starling-operator
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: devel
    helm.sh/chart: starling-0.1.0
    realtime.starling.dev/schema: HASH
  name: starling-operator-metrics
  namespace: starling-system
spec:
  ports:
  - name: metrics
    port: 8443
    targetPort: metrics
  selector:
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling-operator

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
      serviceAccountName: starling-operator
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

---
# Source: starling/templates/policy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: starling-fields-HASH
  labels:
    app.kubernetes.io/name: starling-operator
    app.kubernetes.io/instance: "starling"
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "devel"
    helm.sh/chart: starling-0.1.0
    realtime.starling.dev/schema: HASH
  annotations:
    realtime.starling.dev/missing-fields: "{}"
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: v1, kind: ServiceAccount}
  matchConstraints:
    objectSelector:
      matchLabels:
        app.kubernetes.io/instance: "starling"
        realtime.starling.dev/schema: HASH
    resourceRules:
      - {operations: [UPDATE], apiGroups: [apiextensions.k8s.io], apiVersions: [v1], resources: [customresourcedefinitions]}
      - {operations: [UPDATE], apiGroups: [apps], apiVersions: [v1], resources: [deployments]}
      - {operations: [UPDATE], apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [roles, clusterroles]}
  matchConditions:
    - name: not-the-same-role
      expression: "!has(object.rules) || !has(oldObject.rules) || object.rules != oldObject.rules"
  variables:
    # Entries such as "spec.history.rules.keep in web/chat" and "spec.auth.type = JWT in web/chat".
    - name: used
      expression: >-
        params.metadata.?annotations[?'realtime.starling.dev/fields-in-use'].orValue('').split(', ').filter(e, e != '')
    # CEL has no recursion, so each level of the schema is a step.
    - name: undefined
      expression: >-
        variables.used.filter(e, [e.split(' ')[0].split('.')].all(path,
        object.spec.versions.map(v, v.schema.openAPIV3Schema)
        .map(s, size(path) <= 0 ? s : s.?items.orValue(s).?properties[?path[0]].orValue({}))
        .map(s, size(path) <= 1 ? s : s.?items.orValue(s).?properties[?path[1]].orValue({}))
        .map(s, size(path) <= 2 ? s : s.?items.orValue(s).?properties[?path[2]].orValue({}))
        .map(s, size(path) <= 3 ? s : s.?items.orValue(s).?properties[?path[3]].orValue({}))
        .map(s, size(path) <= 4 ? s : s.?items.orValue(s).?properties[?path[4]].orValue({}))
        .map(s, size(path) <= 5 ? s : s.?items.orValue(s).?properties[?path[5]].orValue({}))
        .map(s, size(path) <= 6 ? s : s.?items.orValue(s).?properties[?path[6]].orValue({}))
        .map(s, size(path) <= 7 ? s : s.?items.orValue(s).?properties[?path[7]].orValue({}))
        .all(s, e.split(' ')[1] != '=' ? size(s) == 0 : [s.?items.orValue(s)].all(v,
        has(v.enum) && !(e.split(' ')[2] in v.enum) || has(v.pattern) && !e.split(' ')[2].matches(v.pattern)))))
    - name: unsupported
      expression: >-
        variables.used.filter(e,
        [object.metadata.?labels[?'realtime.starling.dev/schema'].orValue('none') + ' ' + e.split(' ')[0]].all(field,
        e.split(' ')[1] != '=' ? field in [] :
        !(field in []) && (field + '=' + e.split(' ')[2] in [])))
    - name: lost
      expression: "request.kind.kind == 'CustomResourceDefinition' ? variables.undefined : variables.unsupported"
  validations:
    - expression: size(variables.lost) == 0
      message: this release of Starling would erase fields that clusters use
      messageExpression: >-
        'this release of Starling would erase fields that clusters use: ' + variables.lost.join(', ') +
        '. Remove them first, or return to the newer release'
---
# Source: starling/templates/policy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: starling-fields-HASH
  labels:
    app.kubernetes.io/name: starling-operator
    app.kubernetes.io/instance: "starling"
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/version: "devel"
    helm.sh/chart: starling-0.1.0
    realtime.starling.dev/schema: HASH
spec:
  policyName: starling-fields-HASH
  validationActions: [Deny]
  paramRef:
    name: "starling-operator"
    namespace: "starling-system"
    parameterNotFoundAction: Allow
