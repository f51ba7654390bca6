#!/usr/bin/env bash
# local-cluster.sh DIRECTORY DCROND.DLL DCRON.DLL: runs three nodes with the example jobs until Ctrl+C. ./build.sh cluster calls it.
set -euo pipefail
mkdir -p "$1/bin"
examples=$(cd "$(dirname "$0")" && pwd) shown=$1 home=$(cd "$1" && pwd)
if kill -0 "$(cat "$home/script.pid" 2>/dev/null)" 2>/dev/null; then
  echo "The cluster in $shown is already running. Stop it with Ctrl+C first." >&2
  exit 1
fi
cd "$home"
rm -rf n[123] n[123].{log,pid} dcron
echo $$ >script.pid

# The wrappers keep this cluster apart from the user's own contexts and settings.
wrap() {
  printf '#!/usr/bin/env bash\nunset "${!DCRON_@}" "${!AKKA_@}"\nXDG_CONFIG_HOME=%q exec dotnet %q "$@"\n' "$home" "$2" >"bin/$1"
  chmod +x "bin/$1"
}
wrap dcrond "$2"
wrap dcron "$3"
PATH=$home/bin:$PATH

# set_up NUMBER COMMAND...
set_up() {
  "${@:2}" --name "n$1" --data-dir "n$1" --set "dcron.http.port=808$1" --set "akka.remote.dot-netty.tcp.port=406$1" \
    --set "dcron.store.etcd.client-port=237$1" --set "dcron.store.etcd.peer-port=238$1" --set dcron.executor.orphans=kill \
    --set dcron.node.drain-timeout=1s --set dcron.log.format=text
}

start() {
  dcrond --data-dir "n$1" "${@:2}" </dev/null >>"n$1.log" 2>&1 &
  echo $! >"n$1.pid"
  disown
}

is_running() { kill -0 "$(cat "n$1.pid" 2>/dev/null)" 2>/dev/null; }

# wait_for NUMBER TEXT COMMAND...
wait_for() {
  until [[ $("${@:3}" 2>&1) == *"$2"* ]]; do
    is_running "$1" || { tail -n 5 "n$1.log" >&2 && exit 1; }
    sleep 1
  done
}

stop() {
  trap '' INT TERM
  set +eu
  cat n?.pid 2>/dev/null | xargs kill 2>/dev/null
  for _ in 1 2 3 4 5; do if is_running 1 || is_running 2 || is_running 3; then sleep 1; fi; done
  # etcd outlives a killed node.
  cut -d ' ' -f 1 n?.pid n?/store/etcd.pid 2>/dev/null | xargs kill -9 2>/dev/null
  rm -f ./*.pid
}
trap stop EXIT
trap 'echo " Stopping the cluster."; exit 0' INT TERM HUP

echo "Starting n1."
token=$(set_up 1 dcrond init --address 127.0.0.1 --store etcd | grep -o 'dcron_api_.*')
start 1 --set "dcron.first-start.crontab=\"$examples/crontab\""
wait_for 1 'dcron is ready' cat n1.log
for n in 2 3; do
  echo "Starting n$n."
  set_up $n dcrond join 127.0.0.1:8081 "$(dcron node invite -o name)" >/dev/null
  start $n
  wait_for $n 'dcron is ready' cat n$n.log
done
wait_for 3 'can tolerate' dcrond store status --data-dir n1
wait_for 3 '3 of 3 up' dcron cluster status

cat <<END

The cluster is ready. Sign in at https://127.0.0.1:8082 with this token:
  $token

n1 is the active scheduler. To watch a failover, run in a second terminal:
  export PATH="\$PWD/$shown/bin:\$PATH"
  kill -9 \$(cat $shown/n1.pid)
  dcron cluster status
  dcron job history hello

A killed node restarts after 30 seconds. Ctrl+C stops everything.
END

down=(0 0 0 0)
while sleep 1; do
  for n in 1 2 3; do
    if is_running $n; then down[n]=0; elif ((++down[n] == 30)); then echo "Restarting n$n." && down[n]=0 && start $n; fi
  done
done
