#!/usr/bin/env bash
# node.sh ROOT BUILD MACHINE LIBC: runs a node of BUILD inside the directory ROOT. run.sh calls it as process 1 of new namespaces.
set -euo pipefail
root=$1 build=$2 machine=$3 libc=$4

mount --bind "$build" "$root/opt"
mount --rbind /dev "$root/dev"
mount -t proc proc "$root/proc"
mount -t tmpfs tmp "$root/tmp"
ip link set lo up

# The node starts its shim and the shim starts a shell, so the kernel itself has to pass arm64 programs to the emulator.
mkdir "$root/tmp/binfmt"
mount -t binfmt_misc binfmt "$root/tmp/binfmt"
cat /usr/lib/binfmt.d/qemu-aarch64.conf >"$root/tmp/binfmt/register"

# These runtime settings avoid remapping and recompiling code, which is very slow under emulation.
inside=(env -i PATH=/opt:/usr/sbin:/usr/bin:/bin HOME=/tmp QEMU_CPU=cortex-a72 DOTNET_EnableWriteXorExecute=0 DOTNET_TieredPGO=0
  DOTNET_TC_CallCountingDelayMs=FFFFF DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 chroot "$root")

api() { curl --silent --show-error --fail-with-body --noproxy '*' --max-time 60 "${@:2}" "http://127.0.0.1:8080/$1"; }

# until_true COMMAND...: retries while the node is alive. run.sh enforces the timeout.
until_true() {
  until "$@" >/dev/null 2>&1; do
    kill -0 "$node"
    sleep 1
  done
}

start_node() {
  "${inside[@]}" dcrond --set dcron.data-dir=/tmp/data --set dcron.executor.orphans=adopt --set dcron.executor.return-grace=10m \
    --set dcron.crontabs.system=/tmp/crontab &
  node=$!
  until_true api health/ready
}

has_result() { api "api/executions/$execution" | jq -e '.outcome and .attempts[0].output'; }

# A watched line depends on the platform's stat layout, and starts through the PAM wrapper.
echo '@reboot root uname -m >/tmp/line' >"$root/tmp/crontab"
start_node
until_true grep --line-regexp "$machine" "$root/tmp/line"
grep --max-count 1 "$libc" "/proc/$node/maps"
command='uname -m; touch /tmp/began; until [ -e /tmp/go ]; do sleep 1; done; echo after; exit 3'
until_true api api/jobs/one --request PUT --json "{\"schedule\": \"@manually\", \"work\": {\"kind\": \"shell\", \"command\": \"$command\"}}"
execution=$(api api/jobs/one/run --request POST | jq -r .executionId)
until_true test -e "$root/tmp/began"

kill -KILL "$node"
wait "$node" || true
start_node
touch "$root/tmp/go"
until_true has_result
api "api/executions/$execution" | jq -e --arg output "$machine"$'\nafter\n' 'debug | [.attempts[] | .exitCode, .output] == [3, $output]'
"${inside[@]}" dcron job list --timeout 2m | grep one

kill "$node"
wait "$node"
