# The swap from cron to dcron-cron and back, for test cron and test vm. The caller defines check and until_true, and the user app.
# The debs are in /share.

has_lines() { (($(wc -l <"$1") >= $2)); }

next_minute() { until_true has_lines /home/app/minutes $(($(wc -l </home/app/minutes) + 1)); }

# every_minute_once [COUNT]: the last runs, or all, are in consecutive minutes.
every_minute_once() { sort -n /home/app/minutes | tail -n "${1:-+1}" | tee /dev/fd/2 | awk '{ minute = int($1 / 60) } NR > 1 && minute != last + 1 { exit 1 } { last = minute }'; }

no_minute_twice() { ! awk '{ print int($1 / 60) }' /home/app/minutes | sort | uniq --repeated | grep .; }

# 'long-job NAME' runs once, and writes output until it is told to end.
install_long_job() {
  mkdir -p /root/long
  install /dev/fd/0 /usr/bin/long-job <<'END'
#!/bin/sh
mkdir "/root/long/$1" 2>/dev/null && cd "/root/long/$1" || exit 0
until [ -e go ]; do echo waiting || exit; sleep 1; done
touch ended
END
}

# has_begun NAME...
has_begun() { local name && for name; do until_true test -e "/root/long/$name" || return; done; }

# has_survived NAME...
has_survived() { local name && for name; do touch "/root/long/$name/go" && until_true test -e "/root/long/$name/ended" || return; done; }

has_booted() { until_true has_lines /root/boots "$1" && ! has_lines /root/boots $(($1 + 1)); }

crontab_is_unchanged() { runuser --user app -- crontab -l | diff /home/app/crontab -; }

# lists TEXT [OPTION...]: exactly one job has this text.
lists() { [[ $(dcron job list --output name --search "$@" | wc -l) == 1 ]]; }

# installs_cron [DEB...]: without any, the machine already has cronie.
installs_cron() {
  mkdir -p /etc/cron.d
  echo '@reboot root echo >>/root/boots' >/etc/cron.d/boots
  install_long_job
  printf '%s\n' 'MAILTO=""' '* * * * * root long-job cron-job' '@reboot root setsid long-job cron-daemon >/dev/null 2>&1 &' >/etc/cron.d/busy
  # Dcron's runs record their due time: on a slow machine, a minute that it catches up starts in the next one.
  printf '%s\n' '# My own comment' '* * * * * date -d "${DCRON_DUE_TIME:-now}" +\%s >>minutes' >/home/app/crontab
  install --owner app /dev/null /home/app/minutes
  if (($# > 0)); then apt-get install --yes "$@"; else systemctl enable --now cronie; fi && runuser --user app -- crontab /home/app/crontab && has_booted 1
}

replaces_cron() {
  apt-get install --yes /share/dcron-cron.deb | tee /dev/fd/2 | grep 'Dcron now runs' && [[ ! -e /usr/sbin/cron ]] && until_true lists '>>minutes'
}

nothing_is_setgid() { dpkg-statoverride --list /usr/bin/crontab && ! find -L /usr/bin/crontab /usr/lib/dcron -perm /6000 | grep .; }

# apt stops cron just as a minute begins, when only its log shows whether it has started that minute's lines.
# cron is frozen until then, or it could start some of them on a slow machine.
replaces_cron_slowly() {
  local settings=/run/systemd/system/cron.service.d
  install /dev/fd/0 /root/stop-late <<'END'
#!/bin/sh
until [ "$(date +%-S)" -ge 55 ]; do sleep 0.2; done
kill -STOP "$MAINPID"
until [ "$(date +%-S)" -lt 55 ]; do sleep 0.05; done
END
  mkdir -p $settings && printf '%s\n' '[Service]' ExecStop=/root/stop-late >$settings/stop-late.conf && systemctl daemon-reload &&
    has_begun cron-job cron-daemon && replaces_cron && rm -r $settings &&
    grep 'half-installed cron:' /var/log/dpkg.log | tail -n 1 | tee /dev/fd/2 | grep ':0[0-3] status'
}

has_run_this_minute() { (($(sort -n /home/app/minutes | tail -n 1) / 60 == EPOCHSECONDS / 60)); }

has_caught_up() { until_true has_run_this_minute && until_true every_minute_once; }

lists_differences() {
  echo CRON_TZ=Asia/Tokyo >/etc/cron.d/zone && dcrond service check | tee /dev/fd/2 | grep /etc/cron.d/zone:1 && rm /etc/cron.d/zone
}

swap_to_dcron() {
  check 'the differences can be listed while cron runs' lists_differences
  check 'cron runs a minute' next_minute
  check 'dcron-cron then replaces cron' replaces_cron_slowly
  check 'the minute that began during the swap runs' has_caught_up
  check "cron's running job and its @reboot daemon survive" has_survived cron-job cron-daemon
  check "cron's statoverride makes nothing setgid" nothing_is_setgid
  check "Dcron's crontab reads what cron's wrote" crontab_is_unchanged
  check 'a user installs a crontab' runuser --user app -- crontab /home/app/crontab
  check '@reboot is not repeated by Dcron' has_booted 1
}

# The network never comes online, and the node cannot form its cluster because its port is taken.
prepare_offline_boot() {
  local units=/etc/systemd/system
  printf '%s\n' '[Unit]' Before=network-online.target '[Service]' Type=oneshot 'ExecStart=sleep infinity' \
    '[Install]' WantedBy=network-online.target >$units/offline.service
  printf '%s\n' '[Unit]' Before=dcrond.service '[Socket]' ListenStream=127.0.0.1:4053 '[Install]' WantedBy=multi-user.target >$units/offline.socket
  systemctl --quiet enable offline.service offline.socket
}

is_up_offline() { systemctl is-active multi-user.target && systemctl is-active dcrond && systemctl is-active offline.socket; }

check_offline_boot() {
  check 'an offline boot finishes' until_true is_up_offline
  check '@reboot runs once at an offline boot' has_booted 2
  check 'crontab works without a cluster' crontab_is_unchanged
  systemctl --quiet disable --now offline.service offline.socket
  check 'the history of the offline boot follows' until_true lists /root/boots --outcome Succeeded
}

starts_long_line() {
  printf '%s\n' 'MAILTO=""' '* * * * * root long-job dcron-job' '* * * * * root setsid long-job dcron-daemon &' >/etc/cron.d/long
  until_true lists 'long-job dcron-job' && next_minute && has_begun dcron-job dcron-daemon
}

restores_cron() {
  echo '@every 1h root true' >/etc/cron.d/extended
  apt-get install --yes /share/cron.deb 2>&1 | tee /root/restore.log
  until_true grep . /run/crond.pid && systemctl is-active cron && [[ -g /usr/bin/crontab ]] &&
    systemctl show --property After dcrond | grep network-online.target && until_true systemctl is-active dcrond
}

warns_of_extensions() { [[ $(grep -o 'WARNING: [^ ]* uses syntax' /root/restore.log) == 'WARNING: /etc/cron.d/extended uses syntax' ]]; }

has_one_shim() { [[ $(cat /proc/[0-9]*/comm 2>/dev/null | grep --count --line-regexp dcron-shim) == 1 ]]; }

swap_to_cron() {
  check 'Dcron runs a minute' starts_long_line
  check 'cron then replaces dcron-cron' restores_cron
  check 'the node has recorded the return' grep '"isLockLeftToCron":true' /var/lib/dcron/*.crontabs/files.json
  check 'the removal names the file that cron cannot read' warns_of_extensions
  check "cron's crontab reads what Dcron's wrote" crontab_is_unchanged
  check 'cron runs the next minute' next_minute
  check 'a running line survives the return to cron' has_survived dcron-job dcron-daemon
  check "only the new node's shim remains" until_true has_one_shim
  check 'no minute ran twice' no_minute_twice
  check 'the return lost no minute' every_minute_once 2
  check '@reboot is not repeated by cron' has_booted 2
}
