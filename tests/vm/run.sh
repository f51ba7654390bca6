#!/usr/bin/env bash
# ./build.sh test vm: tests the deb under a real kernel, systemd and cgroup v2. Needs root on an x86-64 Debian machine.
# The guest is emulated and has no network device. It runs guest.sh at each boot, and reports through a shared folder.
# DCRON_DEB names a package to test in place of a new one; dcron-cron must be in the same directory.
# DCRON_VM_ONLY=cron runs only the swap with cron, and DCRON_VM_ONLY=node only the rest.
set -euo pipefail
cd "$(dirname "$0")/../.."
vm=$PWD/artifacts/vm
share=$vm/share
qemu=

finish() {
  if [[ -n $qemu ]]; then kill -KILL "$qemu" 2>/dev/null || true; fi
  local passed failed
  passed=$(grep -cs '^ok ' "$share/results" || true)
  failed=$(grep -cs '^FAILED ' "$share/results" || true)
  if [[ ! -e $share/finished ]]; then
    echo "FAILED the test did not reach its end; see $vm/console.log and $share/guest.log"
    failed=$((${failed:-0} + 1))
  fi
  echo "${passed:-0} passed, $failed failed, 0 skipped"
  exit $((failed > 0))
}

# Prints new results until the guest powers off or asks for the power cut.
boot() {
  # These runtime settings avoid remapping and recompiling code, which is very slow under emulation.
  local spare=(EnableWriteXorExecute=0 TieredPGO=0 ThreadPool_UnfairSemaphoreSpinLimit=0 TC_CallCountingDelayMs=FFFFF)
  local deadline=$((SECONDS + 1800))
  # On an older processor, the runtime would ignore the precompiled code.
  qemu-system-x86_64 -accel tcg,thread=multi -cpu Haswell,check=off -smp 2 -m 2048 -nodefaults -nic none -display none -no-reboot \
    -kernel "$vm/vmlinuz" -initrd "$vm/initrd.img" -drive "file=$vm/disk.img,format=raw,if=virtio" \
    -append "root=/dev/vda rw console=ttyS0 quiet panic=-1 mitigations=off ${spare[*]/#/systemd.setenv=DOTNET_} dcron_phase=$1" \
    -virtfs "local,path=$share,mount_tag=share,security_model=none" -serial "file:$vm/console.log" &
  qemu=$!
  while kill -0 "$qemu" 2>/dev/null && [[ ! -e $share/cut ]] && ((SECONDS < deadline)); do
    show_results
    sleep 0.5
  done
  kill -KILL "$qemu" 2>/dev/null || true
  wait "$qemu" 2>/dev/null || true
  qemu=
  rm -f "$share/cut"
  show_results
  [[ -e $share/$1.done ]]
}

shown=0
show_results() {
  local lines
  mapfile -t -s "$shown" lines <"$share/results"
  if ((${#lines[@]} > 0)); then printf '%s\n' "${lines[@]}"; fi
  shown=$((shown + ${#lines[@]}))
}

rm -rf "$share"
trap finish EXIT
if [[ $(id -u) != 0 || $(uname -m) != x86_64 ]]; then
  echo "test vm needs root on an x86-64 machine: it installs Debian into a disk image." >&2
  exit
fi

./build.sh deps vm
mkdir -p "$share"
[[ -e $vm/base.img ]] || unshare --mount --pid --fork --mount-proc --kill-child bash tests/vm/image.sh "$vm"
[[ -n ${DCRON_DEB:-} ]] || ./build.sh pack linux-x64
deb=${DCRON_DEB:-$(echo artifacts/packages/dcron_*_amd64.deb)}
cp "$deb" "$share/dcron.deb"
cp tests/vm/guest.sh tests/cron/package/swap.sh "$share"

# run_phases PACKAGE PHASE...: on a fresh disk.
run_phases() {
  if said=$(lintian --allow-root --fail-on error,warning "$share/$1.deb" 2>&1); then echo "ok lintian finds nothing in $1"
  else printf 'FAILED lintian finds nothing in %s\n%s\n' "$1" "$said"; fi >>"$share/results"
  cp --sparse=always "$vm/base.img" "$vm/disk.img"
  for phase in "${@:2}"; do boot "$phase"; done
}

if [[ ${DCRON_VM_ONLY:-} != cron ]]; then run_phases dcron install survival after_reboot after_power_cut; fi
if [[ ${DCRON_VM_ONLY:-} != node ]]; then
  cp "$(dirname "$deb")"/dcron-cron_*_amd64.deb "$share/dcron-cron.deb"
  (cd "$share" && apt-get -qq download cron cron-daemon-common sensible-utils && mv cron_*.deb cron.deb)
  run_phases dcron-cron replace_cron restore_cron
fi
touch "$share/finished"
