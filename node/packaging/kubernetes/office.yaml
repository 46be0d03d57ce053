# The back office. It has no state and no API key: it calls the nodes with each viewer's credentials. ../README.md has the commands that
# create the secrets, and docs/operating/back-office.md describes the settings.
apiVersion: v1
kind: Service
metadata:
  name: holdfast-office
  labels: { app.kubernetes.io/name: holdfast }
spec:
  selector: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: office }
  # A replica refuses a second copy of a running job, but does not know the other replicas' jobs.
  sessionAffinity: ClientIP
  ports:
    - { name: web, port: 8086, targetPort: web }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast-office
  labels: { app.kubernetes.io/name: holdfast }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: office }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: holdfast-office
  labels: { app.kubernetes.io/name: holdfast }
spec:
  # An ingress controller usually bypasses the Service's session affinity. Configure its own before you add replicas.
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: office }
  template:
    metadata:
      labels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: office }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: office }
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: office
          image: holdfast:latest
          imagePullPolicy: IfNotPresent
          command: [/usr/local/bin/holdfast, office]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          env:
            - { name: HOLDFAST_ENDPOINTS, value: "holdfast-1.holdfast-nodes:8082,holdfast-2.holdfast-nodes:8082,holdfast-3.holdfast-nodes:8082" }
            - { name: HOLDFAST_CA, value: /secrets/server/ca.crt }
            - { name: HOLDFAST_OFFICE_HTTP, value: "0.0.0.0:8086" }
            - { name: HOLDFAST_OFFICE_TLS, value: /secrets/server }
            # A job keeps its upload here.
            - { name: TMPDIR, value: /scratch }
          ports:
            # Prometheus scrapes the ports named http, and the back office has no metrics.
            - { name: web, containerPort: 8086 }
          startupProbe:
            httpGet: { path: /livez, port: web, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /livez, port: web, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: web, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Keep serving until the pod has been removed from the Service's endpoints.
          lifecycle:
            preStop: { sleep: { seconds: 5 } }
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            # Two jobs of 2 GiB each, and the server. Raise it with HOLDFAST_OFFICE_MAX_JOBS or HOLDFAST_OFFICE_JOB_MEMORY_MIB.
            limits: { memory: 6Gi }
          volumeMounts:
            - { name: scratch, mountPath: /scratch }
            - { name: server, mountPath: /secrets/server, readOnly: true }
      volumes:
        - { name: scratch, emptyDir: {} }
        - { name: server, secret: { secretName: holdfast-server, defaultMode: 0440 } }
