#!/usr/bin/env bash
# bootstrap.sh [cronie]: provides artifacts/debian.tar, a minimal Debian 12 with systemd and an /etc/crontab, or artifacts/cronie.tar, a
# Debian 13 with cronie. Needs root. It is cached outside the clone, by the hash of this script. It is assembled in memory and in a mount
# namespace of its own, so that there is nothing to unmount or delete.
set -euo pipefail
name=${1:-debian}
export suite=bookworm packages=systemd,cron-daemon-common
if [[ $name == cronie ]]; then suite=trixie packages=systemd,cronie,tzdata; fi
work=${DCRON_TEST_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/dcron-tests}/$name-$(sha256sum <"$0" | cut -c1-12)
mkdir -p "$work/root" artifacts
exec 9<"$work"
flock 9
if [[ ! -e $work/debian.tar ]]; then
  (cd "$work" && unshare --mount --pid --fork --mount-proc --kill-child bash -euc '
    mount -t tmpfs -o mode=755 debian root
    said=$(mmdebstrap --variant=minbase --include="$packages" "$suite" "$PWD/root" 2>&1) || { tail <<<"$said" >&2; exit 1; }
    tar -cf debian.part -C root --one-file-system --exclude=./{dev,var/cache/apt,var/lib/apt/lists,usr/share/{doc,locale,man}}/"*" .')
  mv "$work/debian.part" "$work/debian.tar"
fi
ln -sf "$work/debian.tar" "artifacts/$name.tar"
