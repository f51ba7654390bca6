# API and web UI.
apiVersion: v1
kind: Service
metadata:
  name: dcron
spec:
  selector: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: scheduler }
  # A page of the web UI lives on one node.
  sessionAffinity: ClientIP
  ports:
    - { name: https, port: 8080, targetPort: https }
---
# The names of the scheduler nodes, which they need in order to become ready.
apiVersion: v1
kind: Service
metadata:
  name: dcron-scheduler
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: scheduler }
  ports:
    - { name: remoting, port: 4053, targetPort: remoting }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dcron
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: dcron }
  policyTypes: [Ingress]
  ingress:
    # These ask for a token or a certificate. Do not reject callers of 4053: nodes take a refusal for a crash.
    - ports: [{ port: 8080 }, { port: 4053 }]
    # Metrics name jobs, and ask for nothing.
    - ports: [{ port: 9464 }]
      from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
