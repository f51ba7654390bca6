#!/usr/bin/env bash
# Provides artifacts/debian.tar: a minimal Debian with systemd and an /etc/crontab. Needs root. It is cached outside the clone, by the hash
# of this script. It is assembled in memory and in a mount namespace of its own, so that there is nothing to unmount or delete.
set -euo pipefail
work=${DCRON_TEST_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/dcron-tests}/debian-$(sha256sum <"$0" | cut -c1-12)
mkdir -p "$work/root" artifacts
exec 9<"$work"
flock 9
if [[ ! -e $work/debian.tar ]]; then
  (cd "$work" && unshare --mount --pid --fork --mount-proc --kill-child bash -euc '
    mount -t tmpfs -o mode=755 debian root
    said=$(mmdebstrap --variant=minbase --include=systemd,cron-daemon-common bookworm "$PWD/root" 2>&1) || { tail <<<"$said" >&2; exit 1; }
    tar -cf debian.part -C root --one-file-system --exclude=./{dev,var/cache/apt,var/lib/apt/lists,usr/share/{doc,locale,man}}/"*" .')
  mv "$work/debian.part" "$work/debian.tar"
fi
ln -sf "$work/debian.tar" artifacts/debian.tar
