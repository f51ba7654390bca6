# API and web UI.
apiVersion: v1
kind: Service
metadata:
  name: dcron
spec:
  selector: { app.kubernetes.io/name: dcron, app.kubernetes.io/component: scheduler }
  # A web UI session is bound to one node.
  sessionAffinity: ClientIP
  ports:
    - { name: https, port: 8080, targetPort: https }
---
# DNS names for the scheduler nodes, which they need before they can become ready.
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
    # These ports require a token or a certificate. Do not reject connections to 4053: nodes treat a refused connection as a crash.
    - ports: [{ port: 8080 }, { port: 4053 }]
    # Metrics include job names and require no authentication.
    - ports: [{ port: 9464 }]
      from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
