# The order service. It has no state, so any number of replicas can run. ../README.md has the commands that create the secrets.
# Registers the key, retrying until the cluster has a leader. It is a Pod because a Job's image cannot be changed. An init container
# would keep the service from starting during an outage, and would register a revoked key again at every start.
apiVersion: v1
kind: Pod
metadata:
  name: holdfast-order-key
  labels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: order-key }
spec:
  restartPolicy: OnFailure
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile: { type: RuntimeDefault }
  containers:
    - name: order-key
      image: holdfast:latest
      imagePullPolicy: IfNotPresent
      command: [/usr/local/bin/holdfast, key, create, order, --role, sell, --secret-file, /secrets/order/order-key]
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      env:
        - { name: HOLDFAST_ENDPOINTS, value: "holdfast-1.holdfast-nodes:8082,holdfast-2.holdfast-nodes:8082,holdfast-3.holdfast-nodes:8082" }
        - { name: HOLDFAST_CA, value: /secrets/server/ca.crt }
        - { name: HOLDFAST_API_KEY_FILE, value: /secrets/admin/admin-key }
      resources:
        requests: { cpu: 10m, memory: 32Mi }
        limits: { memory: 128Mi }
      volumeMounts:
        - { name: server, mountPath: /secrets/server, readOnly: true }
        - { name: admin, mountPath: /secrets/admin, readOnly: true }
        - { name: order, mountPath: /secrets/order, readOnly: true }
  volumes:
    - { name: server, secret: { secretName: holdfast-server, defaultMode: 0440, items: [{ key: ca.crt, path: ca.crt }] } }
    - { name: admin, secret: { secretName: holdfast-admin, defaultMode: 0440 } }
    - { name: order, secret: { secretName: holdfast-order, defaultMode: 0440 } }
---
apiVersion: v1
kind: Service
metadata:
  name: holdfast-order
  labels: { app.kubernetes.io/name: holdfast }
spec:
  selector: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: order }
  ports:
    - { name: http, port: 8081, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast-order
  labels: { app.kubernetes.io/name: holdfast }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: order }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: holdfast-order
  labels: { app.kubernetes.io/name: holdfast }
spec:
  # Keep this equal to the running count: see admission.yaml.
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: order }
  template:
    metadata:
      labels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: order }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: order }
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: order
          image: holdfast:latest
          imagePullPolicy: IfNotPresent
          command: [/usr/local/bin/holdfast-order]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          env:
            - { name: HOLDFAST_ENDPOINTS, value: "holdfast-1.holdfast-nodes:8082,holdfast-2.holdfast-nodes:8082,holdfast-3.holdfast-nodes:8082" }
            - { name: HOLDFAST_CA, value: /secrets/server/ca.crt }
            - { name: HOLDFAST_ORDER_HTTP, value: "0.0.0.0:8081" }
            - { name: HOLDFAST_ORDER_TLS, value: /secrets/server }
            - { name: HOLDFAST_ORDER_API_KEY_FILE, value: /secrets/order/order-key }
            - { name: HOLDFAST_ORDER_LOG_DIR, value: /data/log }
          ports:
            - { name: http, containerPort: 8081 }
          startupProbe:
            httpGet: { path: /livez, port: http, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /livez, port: http, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Keep serving until the pod has been removed from the Service's endpoints.
          lifecycle:
            preStop: { sleep: { seconds: 5 } }
          resources:
            requests: { cpu: 500m, memory: 256Mi }
            limits: { memory: 2Gi }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: server, mountPath: /secrets/server, readOnly: true }
            - { name: order, mountPath: /secrets/order, readOnly: true }
      volumes:
        - { name: data, emptyDir: {} }
        - { name: server, secret: { secretName: holdfast-server, defaultMode: 0440 } }
        - { name: order, secret: { secretName: holdfast-order, defaultMode: 0440 } }
