#!/usr/bin/env bash
# Makes artifacts/debian.tar, unless it is there: the least Debian with systemd and an /etc/crontab. Needs root.
# It is put together in memory and in a mount namespace of its own, so that there is nothing to unmount or delete.
set -euo pipefail
mkdir -p artifacts/debian
exec 9<artifacts/debian
flock 9
[[ ! -e artifacts/debian.tar ]] || exit 0
unshare --mount --pid --fork --mount-proc --kill-child bash -euc '
  mount -t tmpfs -o mode=755 debian artifacts/debian
  said=$(debootstrap --variant=minbase --include=systemd,cron-daemon-common bookworm artifacts/debian 2>&1) || { tail <<<"$said" >&2; exit 1; }
  tar -cf artifacts/debian.part -C artifacts/debian --one-file-system --exclude=./{dev,var/cache/apt,var/lib/apt/lists,usr/share/{doc,locale,man}}/"*" .'
mv artifacts/debian.part artifacts/debian.tar
