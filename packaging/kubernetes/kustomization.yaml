# Three scheduler nodes on your PostgreSQL, and a deployment of executors. See docs/operate/containers.md to get started.
# The manifests are tested on a real control plane, and the containers' commands are tested as processes. They have not been run by a kubelet.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: dcron
resources: [schedulers.yaml, executors.yaml, network.yaml]

images:
  - name: localhost/dcron
    # Set the registry that you pushed the image to, unless it is preloaded on all machines.
    newName: localhost/dcron
    newTag: 0.5.0

configMapGenerator:
  - name: dcron
    files: [cluster.conf]

# The names get no hash suffix, because nodes reload renewed certificates without a restart.
secretGenerator:
  - name: dcron-scheduler
    options: { disableNameSuffixHash: true }
    files:
      - certificates/ca.pem
      - certificates/dcron-scheduler-0.pem
      - certificates/dcron-scheduler-1.pem
      - certificates/dcron-scheduler-2.pem
  - name: dcron-executor
    options: { disableNameSuffixHash: true }
    files:
      - certificates/ca.pem
      - certificates/dcron-executor.pem
