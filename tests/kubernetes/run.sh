#!/usr/bin/env bash
# ./build.sh test kubernetes: applies the manifests to a real API server with its controllers, following the manual.
# There is no kubelet, so no container runs: this script marks a pod ready at the earliest time that its probe could
# pass. All servers run in a private network namespace.
# Needs etcd, kube-apiserver, kube-controller-manager, kubectl, jq and openssl in PATH. DCRON_PUBLISHED names a directory that holds a build.
set -euo pipefail
cd "$(dirname "$0")/../.."
if (($$ != 1)); then
  for program in etcd kube-apiserver kube-controller-manager kubectl jq openssl ip; do
    command -v "$program" >/dev/null || { echo "$program is not in PATH. See docs/internals/contributing.md." >&2 && exit 69; }
  done
  [[ -n ${DCRON_PUBLISHED:-} ]] || ./build.sh publish
  exec unshare --user --map-root-user --net --pid --fork --mount-proc --kill-child bash tests/kubernetes/run.sh
fi

PATH=$(realpath "${DCRON_PUBLISHED:-artifacts}/dcrond"):$PATH
manual=$PWD/docs/operate/containers.md work=$PWD/artifacts/kubernetes
rm -rf "$work"
cp -r packaging/kubernetes "$work"
cd "$work"
unset "${!KUBERNETES_@}" {http,https}_proxy {HTTP,HTTPS}_PROXY
export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache
passed=0 failed=0

# check DESCRIPTION COMMAND...
check() {
  local said
  if said=$("${@:2}" 2>&1); then echo "ok $1" && passed=$((passed + 1)); else printf 'FAILED %s\n%s\n' "$1" "$said" && failed=$((failed + 1)); fi
}

until_true() {
  local deadline=$((SECONDS + 400))
  until "$@" &>/dev/null; do
    ((SECONDS < deadline)) || { echo "Timed out waiting for: $*" && return 1; }
    sleep 1
  done
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  ip link set lo up
  openssl genrsa -out key 2048 2>/dev/null
  echo "$token,admin,1,system:masters" >tokens
  etcd --data-dir etcd &>etcd.log &
  kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=server --token-auth-file=tokens --authorization-mode=RBAC \
    --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --service-account-issuer=test \
    --service-account-key-file=key --service-account-signing-key-file=key &>apiserver.log &
  {
    kubectl config set-cluster test --server=https://127.0.0.1:6443 --certificate-authority=server/apiserver.crt
    kubectl config set-credentials test --token="$token"
    kubectl config set-context test --cluster=test --user=test
    kubectl config use-context test
  } >/dev/null
  until_true kubectl get --raw=/readyz
  kube-controller-manager --kubeconfig=kubeconfig --leader-elect=false --secure-port=0 &>controllers.log &
}

# Assumes that a node is ready immediately, which gives the fastest possible rollout. Appends each pod's creation time
# to the file 'created'.
act_as_kubelet() {
  local pod created
  while sleep 1; do
    kubectl -n dcron get pods -o json | jq -r '.items[] | select(.status.phase == "Pending") | (.metadata.creationTimestamp | fromdate) as $created
      | select(now >= $created + (.spec.containers[0].readinessProbe.initialDelaySeconds // 0)) | "\(.metadata.name) \($created)"' |
      while read -r pod created; do
        echo "$pod $created" >>created
        kubectl -n dcron patch pod "$pod" --subresource=status --patch "$(jq -n '{status: {phase: "Running",
          conditions: [{type: "Ready", status: "True", lastTransitionTime: (now | todate)}]}}')"
      done || true
  done
}

# Runs the manual's commands up to the one that waits. The 'restricted' Pod Security Standard rejects violating pods.
applies() {
  sed -n '/^dcrond certify certificates dcron-scheduler-0/,/^kubectl apply/p' "$manual" |
    sed '/^kubectl create namespace/a kubectl label namespace dcron pod-security.kubernetes.io/enforce=restricted' | bash -e
}

is_rolled_out() { kubectl -n dcron rollout status "$1" --timeout=400s; }

allows() { [[ $(kubectl -n dcron auth can-i --as system:serviceaccount:dcron:dcron-executor "${@:2}") == "$1" ]]; }

allows_one_disruption() { [[ $(kubectl -n dcron get pdb "$1" -o 'jsonpath={.status.disruptionsAllowed}') == 1 ]]; }

# A DNS record lives for 30 s, and executors then have to connect.
replaces_schedulers_slowly() {
  : >created
  kubectl -n dcron rollout restart statefulset/dcron-scheduler && is_rolled_out statefulset/dcron-scheduler &&
    awk '{ print } NR > 1 && $2 - previous < 40 { early = 1 } { previous = $2 } END { exit early || NR != 3 }' created
}

start_control_plane
kubectl version | tail -n 1
act_as_kubelet &>kubelet.log &
check "the manual's commands apply the manifests" applies
check 'the executors roll out' is_rolled_out deployment/dcron-executor
check 'the schedulers roll out' is_rolled_out statefulset/dcron-scheduler
check 'executors may list pods' allows yes list pods
check 'executors may not read secrets' allows no get secrets
for budget in dcron-scheduler dcron-executor; do check "one $budget may be evicted at a time" until_true allows_one_disruption "$budget"; done
check 'a rollout leaves at least 40 s between two schedulers' replaces_schedulers_slowly
echo "$passed passed, $failed failed, 0 skipped"
exit $((failed > 0))
