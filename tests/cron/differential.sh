#!/usr/bin/env bash
# differential.sh debian|cronie: runs the same crontabs under that cron and under dcrond, each in a throwaway root, and compares what the
# jobs and sendmail saw. Debian has no cron with Ubuntu's -P, so the flavor ubuntu is compared with Debian's cron and the documented PATH.
# DCRON_PUBLISHED names a directory that already holds the build, such as artifacts.
set -euo pipefail
cd "$(dirname "$0")/../.."
export repository=$PWD work=$PWD/artifacts/cron/$1 flavor=$1

# Runs in the machine's mount namespace and root directory.
fill() {
  tar -xf "$repository/artifacts/$flavor.tar"
  mkdir out media/{dcrond,dotnet}
  cp -r "$repository/tests/cron/differential" media/test
  if [[ $flavor == debian ]]; then cp "$work"/cron_*.deb media/cron.deb; fi
  cp /usr/lib/*/faketime/libfaketimeMT.so.1 media/faketime.so
  mount --bind -o ro "$node" media/dcrond
  mount --bind -o ro "$(dirname "$(realpath "$(command -v dotnet)")")" media/dotnet
  mount --bind "$work/$1" out
}
export -f fill

# record DAEMON SEASON
record() {
  mkdir -m 1777 "$work/$1-$2"
  bash tests/Dcron.System.Tests/Packages/sandbox.sh "$work/root" "fill $1-$2" \
    env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin chroot . bash /media/test/machine.sh "$1" "$2" >"$work/$1-$2.log" 2>&1
}

failed=0

# check NAME COMMAND...
check() {
  if "${@:2}" >said 2>&1; then
    echo "ok $1"
  else
    echo "FAILED $1"
    head -n 20 said | sed 's/^/    /'
    failed=1
  fi
}

same() { test -s "cron-$1" && diff -au "cron-$1" "dcrond-$1"; }
same_mail_as_debian() { same "$1"; }
# As documented, the other headers and the options of sendmail are those of Debian's cron.
same_mail_as_cronie() { test -s "cron-$1" && diff -au <(message "cron-$1") <(message "dcrond-$1"); }
message() { sed -n '1p; /^To:/p; /^Subject:/p; /^$/,$p' "$1"; }
neither() { test ! -e "cron-$1" -a ! -e "dcrond-$1"; }
only_dcrond() { test ! -e "cron-$1" -a -s "dcrond-$1"; }

if [[ -z ${DCRON_PUBLISHED:-} ]]; then ./build.sh publish; fi
node=$(realpath "${DCRON_PUBLISHED:-artifacts}/dcrond")
export node
bash tests/Dcron.System.Tests/Packages/Debian/bootstrap.sh "$flavor"
rm -rf "$work"
mkdir -p "$work/root"
(cd "$work" && apt-get download -qq -o APT::Sandbox::User=root cron)

declare -A machines
names=({cron,dcrond}-{spring,autumn})
if [[ $flavor == debian ]]; then names+=(ubuntu-spring); fi
for machine in "${names[@]}"; do
  record "${machine%-*}" "${machine#*-}" &
  machines[$machine]=$!
done
cd "$work"
for machine in "${!machines[@]}"; do check "the machine $machine runs to its end ($work/$machine.log)" wait "${machines[$machine]}"; done

# Without these, two daemons that ran nothing would agree.
check "the spring change is observed" diff cron-spring/minutes-every-minute <(printf '%s\n' '01:59 CET' '03:00 CEST' '03:01 CEST')
check "the autumn change is observed" diff cron-autumn/minutes-every-minute <(printf '%s\n' '02:59 CEST' '02:00 CET' '02:01 CET')
check "the PAM settings take effect" grep 'umask 00[07]7, nice 10' cron-spring/job-alice

crontabs=$repository/tests/cron/differential
for name in $(grep -oP 'tick \K\S+' "$crontabs/minutes.cron") dotted.cron leftover.rpmsave; do
  if [[ $name == twice-in-the-gap ]]; then
    check "as documented, cron runs twice and Dcron once: $name" test "$(grep -ch 03:00 {cron,dcrond}-spring/"minutes-$name" | xargs)" = '2 1'
    continue
  fi
  touch {cron,dcrond}-{spring,autumn}/"minutes-$name"
  for season in spring autumn; do check "same start minutes in $season: $name" diff -u {cron,dcrond}-"$season/minutes-$name"; done
done
for name in $(grep -ohP 'probe \K[a-z-]+' "$crontabs"/*.cron); do
  case $flavor:$name in
    *:expired | *:denied | cronie:homeless | cronie:forbidden-home) check "neither runs the job: $name" neither "spring/job-$name" ;;
    *) check "same user, groups, environment, limits, umask, directory and input: $name" same "spring/job-$name" ;;
  esac
done
if [[ $flavor == debian ]]; then
  for name in root alice; do
    check "like cron -P, the flavor ubuntu keeps the PATH of PAM, and differs in nothing else: $name" \
      diff -au <(sed 's|^PATH=.*|PATH=/opt/pam:/usr/bin:/bin|' "cron-spring/job-$name") "ubuntu-spring/job-$name"
  done
fi
for name in $(grep -oP 'mail-\K[a-z-]+' "$crontabs/mail.cron") unexpected; do
  case $name in
    silent* | expired | off | option | unexpected) check "neither sends mail: $name" neither "spring/mail-$name" ;;
    spaced-list) check "as documented, only Dcron sends mail: $name" only_dcrond "spring/mail-$name" ;;
    *) check "same mail: $name" "same_mail_as_$flavor" "spring/mail-$name" ;;
  esac
done
exit $failed
