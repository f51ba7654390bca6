#!/usr/bin/env bash
# Runs as root in the throwaway root of package.sh. The arguments are the parts to run.
set -u
parts=$*
grep -qx sandbox /etc/hostname || exit
export DEBIAN_FRONTEND=noninteractive LANG=C.UTF-8
source /share/swap.sh
source /share/tools.sh
source /share/command.sh
cd /tmp || exit

# check DESCRIPTION COMMAND...
check() {
  local said
  if said=$("${@:2}" 2>&1); then echo "ok $1"; else printf 'FAILED %s\n%s\n' "$1" "$said"; fi
}

until_true() {
  local deadline=$((SECONDS + 120))
  until "$@" &>/dev/null; do
    ((SECONDS < deadline)) || { echo "Timed out waiting for: $*"; return 1; }
    sleep 1
  done
}

# as USER COMMAND
as() { runuser --user "$1" -- bash -c "cd; $2"; }

# Simulates a reboot for the node. 'test vm' does a real one.
starts_as_after_a_boot() { systemctl stop dcrond network-online.target && rm /run/crond.* && timeout 100 systemctl start multi-user.target; }

systemctl start systemd-journald
journalctl --follow --lines all >/share/results/journal &
useradd --create-home app
useradd --create-home other
if [[ $parts == archive ]]; then
  source /share/archive.sh
  touch /share/results/finished
  exit
fi

debs=(/share/tools/*.deb)
[[ $parts != swap ]] || debs=(/share/tools/{cron,sensible-utils}_*.deb)
check 'cron installs' installs_cron "${debs[@]}"
check 'dcron installs beside cron' apt-get install --yes /share/dcron.deb
if [[ $parts == *command* ]]; then transcript >/share/results/cron.txt; fi
if [[ $parts == *swap* ]]; then swap_to_dcron; else check 'dcron-cron replaces cron' replaces_cron; fi

if [[ $parts == *command* ]]; then
  transcript >/share/results/dcron.txt
  check "crontab has cron's messages and exit codes" diff -a -U3 /share/results/{cron,dcron}.txt
  check "one user's idle connections do not block another user" serves_beside_idle_connections
  check 'an edit is kept when the node stops under the editor' keeps_an_edit
  check 'the tools fail and change nothing while the node is down' tools_fail_without_node
  check 'root uses crontab while the node is down' root_needs_no_node
  systemctl start dcrond
fi

if [[ $parts == *tools* ]]; then
  for user in root app; do
    for tool in ansible whenever python_crontab; do check "$tool adds, changes and removes a job as $user" manages_a_job "$tool" "$user"; done
  done
fi

if [[ $parts == *swap* ]]; then
  prepare_offline_boot
  check 'the services start again' starts_as_after_a_boot
  check_offline_boot
  swap_to_cron
fi

touch /share/results/finished
