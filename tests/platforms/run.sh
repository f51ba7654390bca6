#!/usr/bin/env bash
# ./build.sh test platforms: starts the arm64 build under qemu-user and the musl build under Debian's musl, and runs a command on each.
# It also runs the quick tier with nothing but POSIX tools in PATH, and under Wine.
# Needs an x86-64 Debian machine with Linux 6.7, where a user namespace has its own binfmt_misc. Nothing is registered or mounted on the machine.
# DCRON_LAYOUTS names a directory that already holds the two builds, such as artifacts/layouts.
set -euo pipefail
cd "$(dirname "$0")/../.."
work=$PWD/artifacts/platforms
layouts=${DCRON_LAYOUTS:-artifacts/layouts}

# unpack PLATFORM ARCHITECTURE [PACKAGE...]: a minimal Debian root directory, made once. apt keeps its state beside it.
unpack() {
  local state=$work/$1.apt root=$work/$1 deb
  [[ ! -d $root ]] || return 0
  mkdir -p "$state"/{debs/partial,lists/partial,root/{proc,dev,tmp,opt}}
  touch "$state/status"
  local apt=(apt-get -qq -o "APT::Architecture=$2" -o "APT::Architectures=$2" -o "Dir::State::status=$state/status" -o "Dir::State::lists=$state/lists"
    -o "Dir::State::extended_states=$state/marks" -o "Dir::Cache=$state" -o "Dir::Cache::archives=$state/debs" -o "APT::Sandbox::User=$(id -un)")
  # A source may lack this architecture.
  "${apt[@]}" update || true
  "${apt[@]}" install --download-only --no-install-recommends coreutils dash libssl3 libstdc++6 tzdata "${@:3}"
  for deb in "$state"/debs/*.deb; do dpkg-deb --extract "$deb" "$state/root"; done
  echo 'root:x:0:0::/tmp:/bin/sh' >"$state/root/etc/passwd"
  echo '127.0.0.1 localhost' >"$state/root/etc/hosts"
  mv "$state/root" "$root"
  rm -r "$state"
}

# The library takes the name of glibc's loader, which Debian's libstdc++ depends on. OpenSSL gets the same dependency.
adapt_to_musl() {
  local root=$work/linux-musl-x64 library=$work/linux-musl-x64/lib/for-musl/ld-linux-x86-64.so.2
  mkdir -p "${library%/*}"
  musl-gcc -shared -fPIC -fno-builtin -o "$library" tests/platforms/glibc-symbols.c
  patchelf --add-needed "${library##*/}" "$root/usr/lib/x86_64-linux-gnu/libcrypto.so.3"
  echo /lib/for-musl:/lib/x86_64-linux-gnu:/usr/lib/x86_64-linux-gnu >"$root/etc/ld-musl-x86_64.path"
  # The library must not hide a symbol that the build itself would miss on Alpine.
  ! nm --dynamic --undefined-only --just-symbols "$layouts"/linux-musl-x64/{dcrond,*.so} |
    grep --line-regexp --fixed-strings --file <(nm --dynamic --defined-only --just-symbols "$library" | grep -vx -e _init -e _fini)
}

passed=0 failed=0

# check PLATFORM MACHINE LIBC: the expected output of 'uname -m', and the file name of the node's C library.
check() {
  if timeout 900 unshare --user --map-root-user --mount --pid --net --fork --mount-proc --kill-child \
    bash tests/platforms/node.sh "$work/$1" "$layouts/$1" "$2" "$3" >"$work/$1.log" 2>&1; then
    echo "ok the $1 build runs a crontab line, and a command across a crash of its node"
    passed=$((passed + 1))
  else
    echo "FAILED the $1 build runs a crontab line, and a command across a crash of its node; see $work/$1.log"
    failed=$((failed + 1))
  fi
}

# Limits PATH to programs that every Mac has. They are still the GNU versions, so their options are not checked.
check_minimal_path() {
  local bin=$work/bin program
  rm -rf "$bin" && mkdir -p "$bin"
  for program in awk basename bash cat chmod chown cp cut date dd dirname dotnet echo env false find grep head id kill ln ls mkdir mkfifo mv od printf \
    ps pwd rm rmdir sed seq sh sleep sort stat tail tee test touch tr true uname wc yes; do
    ln -s "$(type -P "$program")" "$bin"
  done
  if PATH=$bin ./build.sh test >"$work/minimal-path.log" 2>&1; then echo "ok the quick tier passes with a minimal PATH"
  else echo "FAILED the quick tier passes with a minimal PATH; see $work/minimal-path.log"; fi
}

./build.sh deps platforms
[[ -n ${DCRON_LAYOUTS:-} ]] || ./build.sh pack linux-arm64 linux-musl-x64
unpack linux-arm64 arm64
unpack linux-musl-x64 amd64 musl
adapt_to_musl
check linux-musl-x64 x86_64 x86_64-linux-musl/libc.so
check linux-arm64 aarch64 aarch64-linux-gnu/libc.so.6
{ check_minimal_path; bash tests/platforms/wine.sh || echo "FAILED wine.sh ended early"; } | tee "$work/quick.log"
passed=$((passed + $(grep -c '^ok ' "$work/quick.log" || true)))
failed=$((failed + $(grep -c '^FAILED ' "$work/quick.log" || true)))
echo "$passed passed, $failed failed, 0 skipped"
exit $((failed > 0))
