#!/usr/bin/env bash
# sandbox.sh DIRECTORY FILL PROGRAM...: runs PROGRAM as PID 1 in isolated namespaces, with only a loopback network. Its
# root is a tmpfs on the empty DIRECTORY, populated by the shell command FILL. Mounts are not visible outside, and all
# processes exit with PROGRAM.
set -euo pipefail

if (($$ != 1)); then
  # Create a dedicated cgroup for a systemd in the sandbox.
  groups=$(findmnt -fnt cgroup2 -o TARGET)
  group=$(mktemp -d "$groups$(sed -n 's/^0:://p' /proc/self/cgroup)/dcron-test.XXXXXX")
  trap 'find "$group" -depth -type d -exec rmdir {} + || true' EXIT
  chmod 755 "$group"
  (
    echo $BASHPID >"$group/cgroup.procs"
    exec timeout --foreground --signal KILL 30m unshare --mount --pid --net --uts --ipc --cgroup --fork --kill-child bash "$0" "$@"
  )
  exit
fi

read -r outside _ </proc/self/stat
mount -t tmpfs -o mode=755,size=4g sandbox "$1"
cd "$1"
eval "$2"
shift 2
hostname sandbox
echo sandbox >etc/hostname
echo '127.0.0.1 localhost sandbox' >etc/hosts
ip link set lo up

mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sys sys
mount -t cgroup2 cgroup sys/fs/cgroup
mount -t tmpfs -o mode=755 dev dev
cp -a /dev/{null,zero,full,random,urandom} dev/
ln -s /proc/self/fd dev/fd
mkdir -m 1777 dev/shm

mount --no-mtab --move . /
echo "process 1 is $outside"
exec setpriv --bounding-set -sys_module,-sys_time,-sys_boot,-sys_rawio,-syslog,-audit_control,-audit_read,-mknod "$@"
