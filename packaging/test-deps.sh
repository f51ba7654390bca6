# Sourced by build.sh: installs missing dependencies of the system tests. Prints nothing if all are present.
# Arguments: parts of test project names, or chaos, bench, lint, vm, platforms or cron-suite. Without any: all but the last three.
# Installs only on Debian and its derivatives. On other systems, it prints what to install.

chosen=("$@")

# Downloads that do not depend on the clone. TestCache.cs names the same directory.
cache=${DCRON_TEST_CACHE:-${XDG_CACHE_HOME:-${HOME:-}/.cache}/dcron-tests}

# True if any of the given projects is selected for testing.
wanted() {
  local project part
  for project; do
    if ((${#chosen[@]} == 0)) && [[ $project != vm && $project != platforms && $project != cron-suite ]]; then return 0; fi
    for part in ${chosen[@]+"${chosen[@]}"}; do
      if [[ $project == "$part" || ($project == *.Tests && $project == *"$part"*) ]]; then return 0; fi
    done
  done
  return 1
}

missing_packages() {
  if wanted Akka.Persistence.Etcd.Tests Dcron.System.Tests chaos; then
    command -v etcd >/dev/null || echo etcd-server
    command -v etcdutl >/dev/null || command -v etcdctl >/dev/null || echo etcd-client
  fi
  if wanted Dcron.System.Tests chaos; then
    compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null || echo postgresql
  fi
  if wanted Dcron.System.Tests chaos cron-suite; then
    # Optional for the chaos program, which injects fewer kinds of fault without them.
    [[ -x /usr/sbin/ip || -x /sbin/ip || -x /bin/ip ]] || echo iproute2
    [[ -x /usr/sbin/nft || -x /sbin/nft ]] || echo nftables
    compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1' >/dev/null || echo libfaketime
  fi
  if wanted Dcron.System.Tests; then
    command -v chromium >/dev/null || echo chromium
    command -v chromium-headless-shell >/dev/null || echo chromium-headless-shell
    # For the unpacked Postfix. Its other libraries come with PostgreSQL.
    compgen -G "/usr/lib/*/libnsl.so.2" >/dev/null || echo libnsl2
  fi
  if wanted Dcron.System.Tests bench; then
    [[ -x /usr/sbin/nginx ]] || command -v nginx >/dev/null || echo nginx-light
  fi
  if wanted lint; then
    command -v npx >/dev/null || echo npm
  fi
  if wanted bench; then
    [[ -e /usr/share/nginx/modules/ngx_http_echo_module.so ]] || echo libnginx-mod-http-echo
  fi
  if wanted Dcron.Connectors.Tests; then
    [[ -x /usr/sbin/nats-server ]] || echo nats-server
    [[ -x /usr/lib/rabbitmq/bin/rabbitmq-server ]] || echo rabbitmq-server
  fi
  if wanted Dcron.System.Tests vm cron-suite; then
    command -v mmdebstrap >/dev/null || echo mmdebstrap
  fi
  if wanted Dcron.System.Tests; then
    command -v umoci >/dev/null || echo umoci
    [[ -x /usr/sbin/runc ]] || command -v runc >/dev/null || echo runc
    command -v groff >/dev/null || echo groff-base
  fi
  if wanted Dcron.System.Tests platforms; then
    [[ $(uname -m) != x86_64 ]] || command -v wine >/dev/null || printf '%s\n' wine wine64
  fi
  if wanted Dcron.Runners.Tests platforms; then
    # The headers of musl and glibc.
    command -v musl-gcc >/dev/null || echo musl-tools
    [[ -e /usr/include/spawn.h ]] || echo libc6-dev
  fi
  if wanted vm; then
    command -v qemu-system-x86_64 >/dev/null || echo qemu-system-x86
    [[ -x /sbin/mke2fs ]] || echo e2fsprogs
    command -v lintian >/dev/null || echo lintian
  fi
  if wanted platforms; then
    command -v qemu-aarch64-static >/dev/null || echo qemu-user-static
    command -v ip >/dev/null || echo iproute2
    command -v curl >/dev/null || echo curl
    command -v patchelf >/dev/null || echo patchelf
    command -v jq >/dev/null || echo jq
  fi
}

as_root() {
  if [[ $(id -u) == 0 ]]; then "$@"
  elif command -v sudo >/dev/null; then sudo "$@"
  else
    echo "build.sh deps: needs root for: $*" >&2
    return 1
  fi
}

install_packages() {
  # Without mapfile, which the bash 3.2 of macOS lacks.
  local package packages=()
  while IFS= read -r package; do packages+=("$package"); done < <(missing_packages)
  if ((${#packages[@]} == 0)); then return 0; fi
  if ! command -v apt-get >/dev/null; then
    echo "build.sh deps: please install what these Debian packages hold: ${packages[*]}" >&2
    return 0
  fi

  echo "build.sh deps: installing ${packages[*]}"
  install_without_starting "${packages[@]}" ||
    echo "build.sh deps: apt-get could not install ${packages[*]}; the tests that need them will fail" >&2
}

# The tests start their own servers, so the packages must not start services or create a PostgreSQL cluster. The two
# files that prevent this are removed on exit. If SIGKILL leaves the policy file behind, it is harmless: it applies only
# to processes that have DCRON_TEST_INSTALL set.
install_without_starting() (
  policy=/usr/sbin/policy-rc.d postgres=/etc/postgresql-common/createcluster.d/dcron-tests.conf
  trap 'as_root rm -f "$postgres"; if grep -qs DCRON_TEST_INSTALL "$policy"; then as_root rm -f "$policy"; fi' EXIT
  trap 'exit 1' HUP INT TERM
  if [[ " $* " == *" postgresql "* ]]; then
    as_root mkdir -p "${postgres%/*}"
    echo 'create_main_cluster = false' | as_root tee "$postgres" >/dev/null
  fi
  if [[ ! -e $policy ]]; then
    printf '#!/bin/sh\n[ -z "$DCRON_TEST_INSTALL" ] || exit 101\n' | as_root tee "$policy" >/dev/null
    as_root chmod +x "$policy"
  fi
  as_root apt-get update -qq &&
    as_root env DCRON_TEST_INSTALL=1 DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
)

# The crontab files that Debian's own packages ship, for the test that reads them all. Unpacked, not installed.
fetch_crontabs() {
  local folder=$cache/debian-crontabs package
  if ! command -v apt-get >/dev/null || ! command -v dpkg >/dev/null; then return 0; fi
  mkdir -p "$folder/packages"
  for package in cron-daemon-common anacron certbot mdadm sysstat php-common e2fsprogs; do
    if [[ -d $folder/$package ]]; then continue; fi
    if (cd "$folder/packages" && apt-get download -qq "$package" >/dev/null 2>&1) && dpkg -x "$folder/packages/${package}"_*.deb "$folder/$package.part"; then
      mv "$folder/$package.part" "$folder/$package"
    else
      rm -rf "$folder/$package.part"
      echo "build.sh deps: the Debian package $package could not be fetched" >&2
    fi
  done
}

# Postfix, for PostfixSpec. Unpacked, not installed: the package would replace /usr/sbin/sendmail and remove any other mail server.
fetch_postfix() {
  local folder=$cache/postfix
  if [[ -d $folder ]] || ! command -v apt-get >/dev/null || ! command -v dpkg >/dev/null; then return 0; fi
  mkdir -p "$folder.part"
  if (cd "$folder.part" && apt-get download -qq postfix >/dev/null 2>&1 && dpkg -x postfix_*.deb root); then
    mv "$folder.part/root" "$folder"
  else
    echo "build.sh deps: the Debian package postfix could not be fetched" >&2
  fi
  rm -rf "$folder.part"
}

# For build.ps1, and for jobs under wine.
fetch_powershell() {
  local folder=$cache/powershell version=7.6.11
  if [[ -d $folder/.store/powershell/$version ]]; then return 0; fi
  rm -rf "$folder"
  dotnet tool install --tool-path "$folder" PowerShell --version $version >/dev/null ||
    echo "build.sh deps: PowerShell could not be fetched; the tests that need it will fail" >&2
}

install_packages
if wanted Dcron.System.Tests platforms; then fetch_powershell; fi
if wanted Dcron.System.Tests; then
  fetch_crontabs
  fetch_postfix
  # Ignore a failure here: the tests that need the archive retry and report the error.
  bash tests/Dcron.System.Tests/Packages/Debian/bootstrap.sh &>/dev/null || true
fi
