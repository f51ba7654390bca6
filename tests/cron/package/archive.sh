# Sourced by machine.sh: replaces cron or cronie with Dcron from the archive, then restores it.

snapshot() { find /etc/systemd/system /opt /usr/local -printf '%p %y %l\n' | sort; }

only_shows_the_plan() {
  dcron-*/dcrond service install --replace-cron </dev/null | tee /dev/fd/2 | grep "Stop and mask $unit" && snapshot | diff before - && [[ ! -e /var/lib/dcron ]]
}

keeps_cron_when_a_port_is_taken() {
  systemd-run --quiet --unit taken --socket-property ListenStream=127.0.0.1:8080 true
  dcron-*/dcrond service install --replace-cron --yes 2>&1 | tee /dev/fd/2 | grep 'dcron.http.port' && systemctl stop taken.socket &&
    systemctl is-active "$unit" && snapshot | diff before -
}

installs() { (umask 077 && dcron-*/dcrond service install --replace-cron --yes) && ! systemctl is-active "$unit" && until_true lists '>>minutes'; }

is_private() { [[ $(stat -c %a /var/lib/dcron) == 700 ]] && ! as app 'dcron job list --endpoint https://127.0.0.1:8080'; }

uses_its_own_crontab() { [[ $(as app 'readlink -f $(command -v crontab)') == /opt/dcron/*/dcrond ]] && as app 'crontab crontab' && crontab_is_unchanged; }

names_the_flavor() { dcron doctor | tee /dev/fd/2 | grep "runs crontabs as $title does"; }

repeats() { dcron-*/dcrond service install --yes && until_true lists '>>minutes' && ! systemctl is-active "$unit"; }

uninstalls() { dcrond service uninstall --yes && systemctl is-active "$unit" && systemctl is-enabled "$unit" && snapshot | diff before -; }

export PATH=/usr/local/bin:$PATH
if [[ -e /share/cron.deb ]]; then
  unit=cron.service title="Debian's cron"
  check 'cron installs' installs_cron /share/tools/{cron,sensible-utils}_*.deb
else
  unit=cronie.service title=cronie
  check 'cronie starts' installs_cron
fi
tar -xf /share/dcron.tar.gz
snapshot >before
check 'without --yes, the command only shows its plan' only_shows_the_plan
check 'a port that is in use changes nothing' keeps_cron_when_a_port_is_taken
check "$unit runs a minute" next_minute
check 'one command replaces it' installs
check 'the node is private' is_private
check "a user's crontab command is Dcron's" uses_its_own_crontab
check 'doctor names the flavor' names_the_flavor
check 'the command can be repeated' repeats
check 'Dcron runs a minute' next_minute
check 'one command gives everything back' uninstalls
check "cron's crontab reads what Dcron's wrote" crontab_is_unchanged
check "$unit runs the next minute" next_minute
check 'no minute ran twice' no_minute_twice
check '@reboot ran once' has_booted 1
