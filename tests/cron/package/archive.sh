# Sourced by machine.sh: replaces cron or cronie with Dcron from the archive, then restores it.

snapshot() { find /etc/systemd/system /opt /usr/local -printf '%p %y %l\n' | sort; }

# Each line leaves a file in /ran, so that a minute of cron can be compared with a minute of Dcron.
write_crontabs() {
  mkdir -m 1777 /ran
  echo '* * * * * touch /ran/mode-644' | install -m 644 /dev/fd/0 $spool/root
  echo '* * * * * root touch /ran/mode-755' | install -m 755 /dev/fd/0 /etc/cron.d/executable
  printf '%s\n' MAILTO= '* * * * * root echo output; touch /ran/empty-value' >/etc/cron.d/empty
  printf '%s\n' 'A="a "' '* * * * * root touch "/ran/quoted-$A-"' >/etc/cron.d/quoted
  echo "* * * * * root touch /ran/long-command # $(printf %01000d 0)" >/etc/cron.d/wide
  printf '%s\n' CRON_TZ=Asia/Tokyo RANDOM_DELAY=0 'MAILTO=$USER@example.org' '* * * * * echo output' | crontab -u other -
}

has_run() { diff <(ls /ran) <(printf '%s\n' "$@"); }

runs_the_expected_lines() { until_true has_run "${expected[@]}" || has_run "${expected[@]}" && rm /ran/*; }

only_shows_the_plan() {
  dcron-*/dcrond service install --replace-cron </dev/null | tee plan /dev/fd/2 | grep "Stop and mask $unit" && snapshot | diff before - && [[ ! -e /var/lib/dcron ]]
}

names_the_differences() { diff <(grep -oP '^  \K/\S+(?=: )' plan) <(printf '%s\n' "${named[@]}"); }

keeps_cron_when_a_port_is_taken() {
  systemd-run --quiet --unit taken --socket-property ListenStream=127.0.0.1:8080 true
  dcron-*/dcrond service install --replace-cron --yes 2>&1 | tee /dev/fd/2 | grep 'dcron.http.port' && systemctl stop taken.socket &&
    systemctl is-active "$unit" && snapshot | diff before -
}

install_service() { (umask 077 && dcron-*/dcrond service install --replace-cron --yes --set dcron.http.port=8081 --set dcron.node.drain-timeout=2s); }

# fails_while_broken UNIT COMMAND...
fails_while_broken() {
  local directory=/run/systemd/system/$1.d
  mkdir -p "$directory" && printf '%s\n' '[Service]' ExecStartPre=false Restart=no >"$directory/broken.conf" && systemctl daemon-reload
  "${@:2}" 2>&1 | tee /dev/fd/2 | grep 'repeat the command' && rm -r "$directory" && systemctl daemon-reload
}

keeps_cron_when_the_node_fails() { fails_while_broken dcrond.service install_service && systemctl is-active "$unit" && crontab_is_unchanged; }

keeps_the_node_when_cron_fails() { fails_while_broken "$unit" dcrond service uninstall --yes && until_true grep -q ":$(stat -c %i /run/crond.pid) " /proc/locks; }

# The printed command must work with the PATH of sudo on RHEL.
installs() {
  install_service >said && ! systemctl is-active "$unit" && until_true lists '>>minutes' &&
    PATH=/usr/sbin:/usr/bin sh -c "$(sed -n 's/.*run as root: //p' said)" | grep /etc/cron.d/busy
}

has_the_options_of_cronie() {
  printf '%s\n' MAILTO= '@yearly true' >yearly && crontab -T yearly && ! crontab -T /etc/passwd && crontab -l | grep mode-644 &&
    crontab -u daemon <yearly && crontab -u daemon -l | diff yearly -
}

is_private() { [[ $(stat -c %a /var/lib/dcron) == 700 ]] && ! as app 'dcron job list --endpoint https://127.0.0.1:8081'; }

uses_its_own_crontab() { [[ $(as app 'readlink -f $(command -v crontab)') == /opt/dcron/*/dcrond ]] && as app 'crontab crontab' && crontab_is_unchanged; }

names_the_flavor_and_files() { dcron doctor | tee said && grep "runs crontabs as $title does" said && grep "${named[0]}" said; }

repeats() {
  (cd dcron-*/ && mkdir added && touch added/file) && dcron-*/dcrond service install --yes && [[ -e /opt/dcron/dcrond/added/file ]] &&
    until_true lists '>>minutes' && ! systemctl is-active "$unit"
}

# The once line ends only after the drain timeout and the grace period would have killed it.
ends_once_line_late() { until_true test -e /run/dcron.uninstalling && sleep 20 && touch /root/long/dcron-once/go; }

uninstalls() { ends_once_line_late & dcrond service uninstall --yes | tee /dev/fd/2 | grep 'still use /opt/dcron' && systemctl is-active "$unit" && systemctl is-enabled "$unit"; }

has_no_process() { ! grep -s ^dcron /proc/[0-9]*/comm; }

removes_the_rest() { until_true has_no_process && dcron-*/dcrond service uninstall --yes && snapshot | diff before -; }

# cronie looks for sendmail only when it starts.
printf '#!/bin/sh\ntouch "/ran/mail-to-$(sed -n "s/^To: //p")"\n' | install /dev/fd/0 /usr/sbin/sendmail
spool=/var/spool/cron/crontabs
export PATH=/usr/local/bin:$PATH
if [[ -e /share/cron.deb ]]; then
  unit=cron.service title="Debian's cron"
  expected=(mode-755 quoted-a-)
  named=(/etc/cron.d/{empty,wide}:1 $spool/other:{4,6} $spool/root)
  check 'cron installs' installs_cron /share/tools/{cron,sensible-utils}_*.deb
else
  unit=cronie.service title=cronie
  expected=(empty-value long-command mail-to-root@example.org mode-644 'quoted-a -')
  named=(/etc/cron.d/executable $spool/other:2)
  check 'cronie starts' installs_cron
fi
write_crontabs
tar -xf /share/dcron.tar.gz
snapshot >before
check 'without --yes, the command only shows its plan' only_shows_the_plan
check 'it names the files and lines that differ' names_the_differences
check 'a port that is in use changes nothing' keeps_cron_when_a_port_is_taken
check 'a node that does not start leaves cron in charge' keeps_cron_when_the_node_fails
check "$unit runs the expected lines" runs_the_expected_lines
check "$unit has a running job and an @reboot daemon" has_begun cron-job cron-daemon
check 'the same command then replaces it' installs
check 'the node is private' is_private
check "a user's crontab command is Dcron's" uses_its_own_crontab
if [[ $title == cronie ]]; then check 'it has the options of cronie' has_the_options_of_cronie; fi
check 'doctor names the flavor, and the files that do not run' until_true names_the_flavor_and_files
check 'a repetition copies missing files' repeats
rm -f /ran/*
printf '%s\n' 'MAILTO=""' '# dcron: once' '* * * * * root long-job dcron-once' >/etc/cron.d/once
check 'Dcron runs a minute' starts_long_line
check 'Dcron runs the same lines' runs_the_expected_lines
check 'a once line is running' has_begun dcron-once
check 'a cron that does not start leaves Dcron in charge' keeps_the_node_when_cron_fails
check 'the same command then gives cron back' uninstalls
check "cron's crontab reads what Dcron's wrote" crontab_is_unchanged
check "$unit runs the next minute" next_minute
check 'the jobs and daemons of both have survived' has_survived {cron,dcron}-{job,daemon} dcron-once
check 'a repetition removes the programs that they used' removes_the_rest
check 'no minute was lost or repeated' every_minute_once
check '@reboot ran once' has_booted 1
