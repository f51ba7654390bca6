apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dcron-scheduler
spec:
  replicas: 3
  serviceName: dcron-scheduler
  # The store decides which node forms the cluster.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: scheduler }
  template:
    metadata:
      labels: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: scheduler }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9464" }
    spec:
      automountServiceAccountToken: false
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
            matchLabels: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: scheduler }
      containers:
        - name: dcrond
          image: localhost/dcron
          args: [--config, /etc/dcron/cluster.conf]
          env:
            - name: DCRON__NODE__NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: AKKA__CLUSTER__ROLES
              value: scheduler,api
            - name: AKKA__REMOTE__DOT_NETTY__TCP__PUBLIC_HOSTNAME
              value: $(DCRON__NODE__NAME).dcron-scheduler
            - name: DCRON__TRUST__CERTIFICATE
              value: /etc/dcron-trust/$(DCRON__NODE__NAME).pem
            - name: DCRON__POSTGRESQL__CONNECTION_STRING
              valueFrom:
                secretKeyRef: { name: dcron-store, key: connection-string }
          ports:
            - { name: https, containerPort: 8080 }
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
          # The delay paces a rollout: the previous pod's DNS record must expire, and all executors must connect to this pod.
          # Before Kubernetes 1.34, minReadySeconds has no effect with the policy Parallel.
          readinessProbe:
            httpGet: { port: https, scheme: HTTPS, path: /health/ready }
            initialDelaySeconds: 60
            periodSeconds: 5
            timeoutSeconds: 5
          # No CPU limit: a throttled node starts jobs late and may be mistaken for a dead one.
          resources:
            requests: { cpu: 250m, memory: 512Mi }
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
        - { name: trust, secret: { secretName: dcron-scheduler } }
        - { name: tmp, emptyDir: {} }
  # Jobs are in the store. This volume preserves revocations, even when the store is restored from a backup.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dcron-scheduler
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: scheduler }
