#!/usr/bin/env bash
# package.sh FOLDER [command|tools|swap]: tests dcron-cron from this folder of debs against Debian's cron, Ansible, whenever and python-crontab.
# package.sh FOLDER archive debian|cronie: tests 'dcrond service install --replace-cron' from the archive in that folder, against that cron.
# The machine is a throwaway root with systemd and no network. The part swap waits for four real minutes to begin.
set -euo pipefail
debs=$(realpath "$1")
cd "$(dirname "$0")/../.."
export repository=$PWD work=$PWD/artifacts/cron/package${3:+-$3} debs parts=${2:-command tools swap} system=${3:-debian}
bash tests/Dcron.System.Tests/Packages/Debian/bootstrap.sh "$system"
rm -rf "$work/results"
mkdir -p "$work"/{root,results,tools/partial}

if [[ $system == debian && ! -e $work/tools/complete ]]; then
  tar -xOf artifacts/debian.tar ./var/lib/dpkg/status >"$work/status"
  apt-get -qq -o Dir::State::status="$work/status" -o Dir::Cache="$work" -o Dir::Cache::archives="$work/tools" \
    install --download-only --no-install-recommends cron ansible-core ruby-whenever python3-crontab
  touch "$work/tools/complete"
fi

fill() {
  tar -xf "$repository/artifacts/$system.tar"
  rm -r usr/lib/systemd/system/sysinit.target.wants etc/systemd/system/*.wants
  mkdir -p share/{tools,results}
  mount --bind "$work/results" share/results
  if [[ $system == debian ]]; then cp "$work"/tools/*.deb share/tools && cp share/tools/cron_*.deb share/cron.deb; fi
  cp "$debs"/dcron-[0-9]*-linux-"$(dpkg --print-architecture | sed s/amd/x/)".tar.gz share/dcron.tar.gz
  for package in dcron dcron-cron; do cp "$debs/$package"_*_"$(dpkg --print-architecture)".deb "share/$package.deb"; done
  cp "$repository"/tests/cron/package/* share
  echo DefaultEnvironment=DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 >>etc/systemd/system.conf
  printf '%s\n' '[Unit]' {Success,Failure}Action=exit-force '[Service]' User=root StandardOutput=append:/share/results/log \
    "ExecStart=/bin/bash /share/machine.sh $parts" >etc/systemd/system/test.service
}
export -f fill

touch "$work/results/log"
bash tests/Dcron.System.Tests/Packages/sandbox.sh "$work/root" fill chroot . env -i container=test /lib/systemd/systemd --unit=test.service >"$work/console" 2>&1 &
tail --pid $! --lines +1 --follow "$work/results/log"
[[ -e $work/results/finished ]] || { cat "$work/console" && exit 1; }
! grep -aq '^FAILED ' "$work/results/log"
