# Jobs run here, isolated from the store and the schedulers' keys. Build an image with their tools on top of the Dcron image.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dcron-executor
spec:
  replicas: 2
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector:
    matchLabels: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: executor }
  template:
    metadata:
      labels: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: executor }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9464" }
    spec:
      serviceAccountName: dcron-executor
      enableServiceLinks: false
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: executor }
      containers:
        - name: dcrond
          image: localhost/dcron
          args: [--config, /etc/dcron/cluster.conf]
          env:
            - name: DCRON__NODE__NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: AKKA__CLUSTER__ROLES
              value: executor
            - name: DCRON__NODE__CONNECTION
              value: link
            # A replaced pod never returns under its name, so it retires without an alert.
            - name: DCRON__NODE__FORGET_AFTER
              value: 5m
            # No node connects to it by name, and its certificate has no other address.
            - name: AKKA__REMOTE__DOT_NETTY__TCP__PUBLIC_HOSTNAME
              value: localhost
            - name: DCRON__TRUST__CERTIFICATE
              value: /etc/dcron-trust/dcron-executor.pem
            # Per-job limit. Keep it below the container's limit, where the kernel kills the node and all its jobs.
            - name: DCRON__EXECUTOR__LIMITS__MEMORY
              value: 1536MiB
            # A pod's cgroup is read-only.
            - name: DCRON__EXECUTOR__LIMITS__CGROUP
              value: "off"
          ports:
            - { name: remoting, containerPort: 4053 }
            - { name: probes, containerPort: 9464 }
          startupProbe:
            httpGet: { port: probes, path: /health/live }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { port: probes, path: /health/live }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { port: probes, path: /health/ready }
            periodSeconds: 5
            timeoutSeconds: 5
          # No CPU limit: a throttled node starts jobs late and may be mistaken for a dead one.
          resources:
            requests: { cpu: 100m, memory: 256Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: settings, mountPath: /etc/dcron, readOnly: true }
            - { name: trust, mountPath: /etc/dcron-trust, readOnly: true }
            - { name: data, mountPath: /var/lib/dcron }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: settings, configMap: { name: dcron } }
        - { name: trust, secret: { secretName: dcron-executor } }
        - { name: tmp, emptyDir: {} }
        # Survives a container crash, so that the restarted node can report which attempts had started.
        - { name: data, emptyDir: {} }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dcron-executor
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: executor }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: dcron-executor
---
# Needed to discover the scheduler nodes. Jobs can read the token, so they have this permission too.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dcron-discovery
rules:
  - { apiGroups: [""], resources: [pods], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dcron-discovery
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: dcron-discovery }
subjects:
  - { kind: ServiceAccount, name: dcron-executor }
