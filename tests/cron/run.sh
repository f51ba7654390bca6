#!/usr/bin/env bash
# ./build.sh test cron: compares Dcron with Debian's cron and cronie, and replaces them by package and by archive.
# Needs root on Debian 12.
# Both run in throwaway roots, so the machine's own cron, accounts and PAM settings stay as they are.
# DCRON_PACKAGES names a directory that already holds the debs and the archive, such as artifacts/packages.
set -euo pipefail
cd "$(dirname "$0")/../.."
mkdir -p artifacts/cron
passed=0 failed=0 skipped=0

# suite NAME COMMAND...: the command prints one line for each check, which starts with ok, FAILED or skipped.
suite() {
  local log=artifacts/cron/$1.log
  if ! "${@:2}" 2>&1 | tee "$log" && ! grep -aq '^FAILED ' "$log"; then echo "FAILED the suite $1 ended early; see $log" | tee -a "$log"; fi
  passed=$((passed + $(grep -ac '^ok ' "$log" || true)))
  failed=$((failed + $(grep -ac '^FAILED ' "$log" || true)))
  skipped=$((skipped + $(grep -ac '^skipped ' "$log" || true)))
}

./build.sh deps cron-suite
[[ -n ${DCRON_PUBLISHED:-} ]] || ./build.sh publish
[[ -n ${DCRON_PACKAGES:-} ]] || ./build.sh pack "linux-$(dpkg --print-architecture | sed s/amd/x/)"
export DCRON_PUBLISHED=${DCRON_PUBLISHED:-artifacts}
packages=${DCRON_PACKAGES:-artifacts/packages}
for cron in debian cronie; do
  suite "differential-$cron" bash tests/cron/differential.sh "$cron"
  suite "archive-$cron" bash tests/cron/package.sh "$packages" archive "$cron"
done
suite package bash tests/cron/package.sh "$packages"
echo "$passed passed, $failed failed, $skipped skipped"
exit $((failed > 0))
