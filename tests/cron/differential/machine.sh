#!/usr/bin/env bash
# machine.sh DAEMON SEASON: process 1 of a throwaway root. Runs the crontabs under cron or dcrond for the three minutes around a
# daylight-saving change. The jobs and sendmail record what they see in /out.
set -euo pipefail
if (($$ != 1)) || ! grep -qx sandbox /etc/hostname; then
  echo "machine.sh rewrites /etc, so it runs only in the throwaway root of './build.sh test cron'." >&2
  exit 64
fi
daemon=$1 season=$2
cd /media/test

if [[ -e /media/cron.deb ]]; then
  dpkg-deb --fsys-tarfile /media/cron.deb | tar -x --keep-directory-symlink -C /
  program=(/usr/sbin/cron -f) pam=/etc/pam.d/cron
else
  program=(/usr/sbin/crond -n) pam=/etc/pam.d/cronie
fi
ln -sf /usr/share/zoneinfo/Europe/Berlin /etc/localtime
echo Europe/Berlin >/etc/timezone
rm -f /etc/cron.d/* /run/crond.*
: >/etc/crontab
install probe tick /usr/bin
install sendmail /usr/sbin
install -m 644 minutes.cron /etc/cron.d/minutes
for name in dotted.cron leftover.rpmsave; do echo "59 1 * * * root tick $name" >"/etc/cron.d/$name"; done
if [[ $season == spring ]]; then source ./accounts.sh; change='2027-03-28 01:00 UTC'; else change='2027-10-31 01:00 UTC'; fi

# The daemon has a minute to start. Only its clock is shifted; tick adds the same offset.
offset=$(($(date -d "$change" +%s) - 119 - $(date +%s)))
echo "$offset" >/run/offset
clock=(LD_PRELOAD=/media/faketime.so "FAKETIME=$(printf %+d "$offset")" FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1)
node=(/media/dcrond/dcrond --config /media/dcrond/hocon/single.conf --config /media/test/node.conf)
case $daemon in
  dcrond) program=("${node[@]}" --set dcron.crontabs.flavor=auto) ;;
  ubuntu) program=("${node[@]}" --set dcron.crontabs.flavor=ubuntu) ;;
esac

# The defaults of a systemd service.
ulimit -S -n 1024
umask 022
cd /
(
  for descriptor in {3..254}; do exec {descriptor}>&-; done
  exec env --default-signal "${clock[@]}" LANG=C.UTF-8 DOTNET_ROOT=/media/dotnet OF_THE_DAEMON=1 "${program[@]}"
) &
# A line that must not run can only be checked by letting its minute pass.
sleep 200
kill -0 $!
