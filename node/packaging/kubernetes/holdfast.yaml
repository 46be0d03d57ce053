# Three nodes on three machines. What keeps them to themselves comes first, from the top of the repository:
#   node/packaging/make-secrets secrets holdfast,holdfast-1.holdfast-nodes,holdfast-2.holdfast-nodes,holdfast-3.holdfast-nodes
#   kubectl create secret generic holdfast-server --from-file=secrets/server
#   kubectl create secret generic holdfast-peer --from-file=secrets/peer
#   kubectl create secret generic holdfast-admin --from-file=secrets/admin-key
# cert-manager makes secrets of the same form as the first two; take another issuer for each.
apiVersion: v1
kind: Service
metadata:
  name: holdfast-nodes
  labels: { app.kubernetes.io/name: holdfast }
spec:
  # Names for each member, also while none is ready: they find each other before anybody leads.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
  ports:
    - { name: http, port: 8082, targetPort: http }
    - { name: peer, port: 8087, targetPort: peer }
---
apiVersion: v1
kind: Service
metadata:
  name: holdfast
  labels: { app.kubernetes.io/name: holdfast }
spec:
  # Any node that is ready takes any request.
  selector: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
  ports:
    - { name: http, port: 8082, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast
spec:
  # Two of three are a majority.
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: holdfast
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: { matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node } } }]
      ports: [{ port: 8087, protocol: TCP }, { port: 8082, protocol: TCP }]
    # Clients come from this namespace.
    - from: [{ podSelector: {} }]
      ports: [{ port: 8082, protocol: TCP }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
  labels: { app.kubernetes.io/name: holdfast }
spec:
  serviceName: holdfast-nodes
  replicas: 3
  # A pod's number is its node's, which begin with 1. Needs Kubernetes 1.31.
  ordinals: { start: 1 }
  # A new cluster comes to be only when all have answered: none waits for the one before it.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  selector:
    matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
  template:
    metadata:
      labels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
    spec:
      # Twice the drain timeout, and some more.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app.kubernetes.io/name: holdfast, app.kubernetes.io/component: node }
      containers:
        - name: node
          image: holdfast:latest
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: HOLDFAST_ID
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            - { name: HOLDFAST_HTTP, value: "$(POD).holdfast-nodes:8082" }
            - { name: HOLDFAST_PEER, value: "$(POD).holdfast-nodes:8087" }
            - { name: HOLDFAST_LISTEN_HTTP, value: "0.0.0.0:8082" }
            - { name: HOLDFAST_LISTEN_PEER, value: "0.0.0.0:8087" }
            - { name: HOLDFAST_TLS, value: /secrets/server }
            - { name: HOLDFAST_PEER_TLS, value: /secrets/peer }
            - { name: HOLDFAST_ADMIN_KEY_FILE, value: /secrets/admin/admin-key }
            - name: HOLDFAST_CLUSTER
              value: >-
                1=holdfast-1.holdfast-nodes:8087/holdfast-1.holdfast-nodes:8082,2=holdfast-2.holdfast-nodes:8087/holdfast-2.holdfast-nodes:8082,3=holdfast-3.holdfast-nodes:8087/holdfast-3.holdfast-nodes:8082
          ports:
            - { name: http, containerPort: 8082 }
            - { name: peer, containerPort: 8087 }
          # Reading a large snapshot and the log takes its time; nothing answers before.
          startupProbe:
            httpGet: { path: /livez, port: http, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 300
          # Only a process that does not answer at all is restarted: without a majority no node is ready, and a restart helps none.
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
          # Whoever sends requests here hears first that the node goes.
          lifecycle:
            preStop: { sleep: { seconds: 5 } }
          resources:
            requests: { cpu: "1", memory: 2Gi }
            # Besides the state: see "Resource limits" in docs/operating/deploy.md.
            limits: { memory: 8Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            # Changed certificates come here by themselves, and are taken without a restart.
            - { name: server, mountPath: /secrets/server, readOnly: true }
            - { name: peer, mountPath: /secrets/peer, readOnly: true }
            - { name: admin, mountPath: /secrets/admin, readOnly: true }
      volumes:
        - { name: server, secret: { secretName: holdfast-server, defaultMode: 0440 } }
        - { name: peer, secret: { secretName: holdfast-peer, defaultMode: 0440 } }
        - { name: admin, secret: { secretName: holdfast-admin, defaultMode: 0440 } }
  # A volume belongs to one member for good.
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOncePod]
        resources: { requests: { storage: 20Gi } }
