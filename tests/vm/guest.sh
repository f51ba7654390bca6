#!/usr/bin/env bash
# Runs as root in the guest at each boot, and adds a line to /share/results for each check. The kernel's command line names the phase.
# When this script ends, systemd reboots. It calls the API with curl, which starts much faster than dcron under emulation.
set -u
source /share/swap.sh

# check DESCRIPTION COMMAND...
check() {
  local said
  if said=$("${@:2}" 2>&1); then echo "ok $1"; else printf 'FAILED %s\n%s\n' "$1" "$said"; fi >>/share/results
  echo "$(date +%T) $1"
}

# until_true COMMAND...: for five minutes at most.
until_true() {
  local deadline=$((SECONDS + 300))
  until "$@" >/dev/null; do
    ((SECONDS < deadline)) || { echo "Timed out waiting for: $*"; return 1; }
    sleep 1
  done
}

# api METHOD PATH [BODY]
api() {
  curl --silent --show-error --fail-with-body --insecure --max-time 60 --request "$1" --header "Authorization: Bearer $(</root/token)" \
    ${3:+--json "$3"} "https://127.0.0.1:8080/api/$2"
}

ready() { until_true api GET cluster && until_true curl --silent --fail --insecure https://127.0.0.1:8080/health/ready; }

# put_job NAME COMMAND [FIELDS]: as the account app.
put_job() {
  api PUT "jobs/$1" "$(jq -n --arg command "$2" "{schedule: \"@manually\", work: {kind: \"shell\", user: \"app\", command: \$command}} + {${3:-}}")" >/dev/null
}

has_ended() { api GET "executions/$1" | jq -e '.outcome'; }

# runs NAME COMMAND OUTCOME PATTERN [FIELDS]: the run has this outcome, and its reason and output match.
runs() {
  local id
  put_job "$1" "$2" "${5:-}" && id=$(api POST "jobs/$1/run" | jq -r .executionId) && until_true has_ended "$id" || return
  api GET "executions/$id" | tee /dev/stderr |
    jq -e --arg outcome "$3" --arg pattern "$4" '.outcome == $outcome and (.reason + (.attempts[0].output // "") | test($pattern))'
}

installs() {
  apt-get install --yes /share/dcron.deb && systemctl is-active dcrond && systemctl is-enabled dcrond &&
    jq -er 'first(.. | .token? // empty)' /root/.config/dcron/contexts.json >/root/token && ready
}

restarts() { systemctl daemon-reload && systemctl restart dcrond && ready; }

no_escaped_process() { ! pgrep -f 'sleep (888|999)'; }

warns_without_delegation() { journalctl --sync && journalctl --identifier dcrond --priority warning --output cat | grep 'rlimits.*Delegate=yes'; }

ticks_reach() { (($(wc -l </share/ticks) >= $1)); }

ticks_go_on() { ready && until_true ticks_reach $(($(wc -l </share/ticks) + 10)); }

no_tick_twice() { ! sort /share/ticks | uniq --repeated | grep .; }

# Every second between the first and last start has an entry with a final state, and each success wrote its line.
every_tick_is_accounted_for() {
  local first last
  first=$(sort /share/ticks | head -n 1) last=$(sort /share/ticks | tail -n 1)
  api GET "jobs/tick/accounting?from=$first&to=$last" >/share/accounting.json || return
  jq -e --arg first "$first" --arg last "$last" --rawfile ticks /share/ticks '
    (.items | length) >= ($last | fromdate) - ($first | fromdate)
    and all(.items[]; .outcome | IN("Succeeded", "Lost", "Skipped"))
    and all(.items[] | select(.outcome == "Succeeded"); .due[0:19] as $due | $ticks | contains($due))' /share/accounting.json
}

main_pid() { systemctl show --value --property MainPID dcrond; }

# starts_waiting NAME: a command that waits for /tmp/NAME.go.
starts_waiting() {
  local limit='cat /sys/fs/cgroup$(cut -c4- /proc/self/cgroup)/memory.max'
  put_job "$1" "echo before; touch /tmp/$1.began; until [ -e /tmp/$1.go ]; do sleep 1; done; $limit; exit 3" &&
    api POST "jobs/$1/run" | jq -er .executionId >"/root/$1.id" && until_true test -e "/tmp/$1.began"
}

has_output() { api GET "executions/$1" | jq -e '.outcome and (.attempts[0].output // "") != ""'; }

# has_true_result NAME: one attempt, with the command's exit code and all its output, which includes the memory limit that it was under at its end.
has_true_result() {
  touch "/tmp/$1.go"
  until_true has_output "$(<"/root/$1.id")" || return
  api GET "executions/$(<"/root/$1.id")" | tee /dev/stderr | jq -e '[.attempts[] | .exitCode, .output] == [3, "before\n33554432\n"]'
}

# replaces_node COMMAND...
replaces_node() {
  local before
  before=$(main_pid)
  "$@" && until_true has_other_node "$before" && ready
}

has_other_node() { (($(main_pid) != 0 && $(main_pid) != $1)); }

has_tag() { api GET nodes | jq -e '.items[0].tags.rack == "r7"'; }

reloads() {
  local before
  before=$(main_pid)
  echo 'dcron.node.tags.rack = r7' >>/etc/dcron/node.conf
  systemctl reload dcrond && until_true has_tag && (($(main_pid) == before))
}

# The daemon writes to the job's output pipe, so it would die of SIGPIPE without its shim.
daemon_lives() { rm -f /tmp/daemon.alive && until_true test -e /tmp/daemon.alive && rm /tmp/daemon.alive && until_true test -e /tmp/daemon.alive; }

# A unit that stops just before the node signals the shutdown to the job. The job then needs 10 s, which it gets only if
# the node drains.
starts_job_for_shutdown() {
  systemd-run --quiet --property After=dcrond.service --property RemainAfterExit=yes \
    --property "ExecStop=/bin/touch /tmp/reboot.stopping" true &&
    put_job reboot 'touch /tmp/reboot.began; until [ -e /tmp/reboot.stopping ]; do sleep 1; done; sleep 10; echo drained; exit 3' &&
    api POST jobs/reboot/run | jq -er .executionId >/root/reboot.id && until_true test -e /tmp/reboot.began
}

was_drained() {
  until_true has_output "$(</root/reboot.id)" || return
  api GET "executions/$(</root/reboot.id)" | tee /dev/stderr | jq -e '[.attempts[] | .exitCode, .output] == [3, "drained\n"]'
}

databases_are_intact() {
  local database
  for database in /var/lib/dcron/*.db; do [[ $(sqlite3 -readonly "$database" 'pragma integrity_check') == ok ]] || return; done
}

phase_install() {
  local in_cgroup='dcron-shim-.*scope/attempt-' override=/etc/systemd/system/dcrond.service.d/test.conf
  useradd --create-home app
  check 'apt installs the package and starts a node' installs
  check 'systemd accepts the unit' systemd-analyze verify dcrond.service
  check 'a job runs as its account' runs account 'id -un' Succeeded '^app\n'

  echo 'dcron.executor.limits { memory = 32MiB, cpu-percent = 50, processes = 12 }' >>/etc/dcron/node.conf
  (umask 077 && echo 'PGPASSWORD=of-the-store' >/etc/dcron/environment)
  check 'the node restarts with limits' restarts
  check "a job has a PATH, and not the node's password" runs environment 'printenv PATH && ! printenv PGPASSWORD' Succeeded /usr/bin
  check 'the memory limit kills a job' runs memory 'dd if=/dev/zero of=/dev/null bs=100M count=1' Failed 'limits.memory'
  check 'the process limit fails a job' runs processes 'for i in $(seq 20); do sleep 5 & done; wait' Failed 'limits.processes'
  check 'the CPU limit is set' runs cpu 'cat /sys/fs/cgroup$(cut -c4- /proc/self/cgroup)/cpu.max' Succeeded '^50000 100000'
  check 'a job times out' runs escape 'setsid sleep 888 & (setsid sleep 999 &); echo detached; wait' TimedOut detached 'timeout: "8s", killGrace: "1s"'
  check 'the timeout ends processes that left the session' until_true no_escaped_process
  systemctl daemon-reload && systemd-run --quiet --wait true
  check 'jobs start in a cgroup after daemon-reload' runs reload 'cat /proc/self/cgroup' Succeeded "$in_cgroup"
  check 'limits hold after daemon-reload' runs memory 'dd if=/dev/zero of=/dev/null bs=100M count=1' Failed 'limits.memory'

  # Only a command in the service's own cgroup depends on the unit's Delegate=.
  mkdir -p "${override%/*}" && printf '[Service]\nDelegate=no\nEnvironment=DCRON__EXECUTOR__ORPHANS=kill\n' >"$override"
  check 'the node restarts without Delegate=yes' restarts
  check 'the journal has a warning about the fallback to rlimits' warns_without_delegation
  systemctl daemon-reload && systemd-run --quiet --wait true
  check 'jobs start after daemon-reload without Delegate=yes' runs reload 'ulimit -d' Succeeded '^32768'
  printf '[Service]\nEnvironment=DCRON__EXECUTOR__ORPHANS=kill\n' >"$override"
  check 'the node restarts without adopt' restarts
  check 'limits hold without adopt' runs memory 'dd if=/dev/zero of=/dev/null bs=100M count=1' Failed 'limits.memory'
  rm "$override"

  # Not at the next reboot: the job that then runs each second can delay an emulated node beyond its drain timeout.
  check 'the node restarts with adopt' restarts
  check 'a job is running when the reboot begins' starts_job_for_shutdown
}

phase_survival() {
  check 'the node is ready after a reboot' ready
  check 'the reboot waited for the running job' was_drained
  check 'a job leaves a daemon behind' runs daemon '(while sleep 1; do echo alive; touch /tmp/daemon.alive; done) &' Succeeded ''
  check 'a long job starts' starts_waiting long
  check 'the memory limit kills a job beside it' runs memory 'dd if=/dev/zero of=/dev/null bs=100M count=1' Failed 'limits.memory'
  check 'the node reloads its tags under the job' reloads
  check 'the node restarts under the job' replaces_node systemctl restart dcrond
  check 'the daemon survives the restart' daemon_lives
  check 'the package is upgraded under the job' replaces_node apt-get install --yes --reinstall /share/dcron.deb
  check 'systemd restarts a killed node under the job' replaces_node systemctl kill --kill-whom main --signal KILL dcrond
  check 'the job ends with its exit code and output, within its limits' has_true_result long
  check 'the daemon survives the upgrade and the crash' daemon_lives

  # Starts are recorded outside the guest's disk, which loses its cache in the power cut.
  install --mode 666 /dev/null /share/ticks
  put_job tick 'echo $DCRON_DUE_TIME >>/share/ticks' 'schedule: "* * * * * *"'
  check 'a job runs each second' ticks_go_on
}

phase_after_reboot() {
  check 'jobs go on after a reboot' ticks_go_on
  check 'no due time ran twice across the reboot' no_tick_twice
  touch /share/after_reboot.done /share/cut
  sleep infinity
}

phase_after_power_cut() {
  check 'jobs go on after a power cut' ticks_go_on
  api POST jobs/tick/pause >/dev/null
  check 'no due time ran twice across the power cut' no_tick_twice
  check 'every due time has an outcome or a skip' until_true every_tick_is_accounted_for
  check 'the databases are intact' databases_are_intact
}

phase_replace_cron() {
  useradd --create-home app
  check 'cron installs' installs_cron /share/{cron,cron-daemon-common_*,sensible-utils_*}.deb
  check 'dcron installs beside cron' installs
  swap_to_dcron
  prepare_offline_boot
}

phase_restore_cron() {
  check_offline_boot
  swap_to_cron
}

phase=$(sed 's/.*dcron_phase=//' /proc/cmdline)
"phase_$phase"
journalctl --boot --identifier dcrond --no-pager >"/share/$phase.journal"
touch "/share/$phase.done"
