#!/usr/bin/env bash
# wine.sh [PROJECT...]: runs the README's node through build.ps1, and the quick tier, under Wine. Both must have been built by ./build.sh.
# NuGet has no dotnet.exe, so each program gets an apphost of its own, and build.ps1 gets a function that calls it.
set -euo pipefail
cd "$(dirname "$0")/../.."
work=$PWD/artifacts/platforms/wine
packages=$(dotnet nuget locals global-packages --list | sed 's/^[^/]*//')
cache=${DCRON_TEST_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/dcron-tests}
rm -rf "$work"
mkdir -p "$work"/{prefix,pwsh}

newest() { printf '%s\n' "$packages/$1.win-x64"/11.* | sort -V | tail -n 1; }

# Restoring the node for win-x64 fetches the runtime.
install_runtime() {
  local framework pack config
  dotnet restore src/Dcron.Node --runtime win-x64 -p:SelfContained=true --artifacts-path "$work/restore" --verbosity quiet
  for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
    pack=$(newest "${framework,,}.runtime")
    mkdir -p "$work/dotnet/shared/$framework/${pack##*/}"
    find "$pack/runtimes" -type f -exec ln -s -t "$work/dotnet/shared/$framework/${pack##*/}" {} +
  done
  install -D -t "$work/dotnet/host/fxr/11.0.0" "$work"/dotnet/shared/Microsoft.NETCore.App/*/hostfxr.dll
  # Wine is slow and unreliable when an exception crosses the native frames of reflection. Emitted invocation has no such frames.
  config=$(echo "$work"/dotnet/shared/Microsoft.NETCore.App/*)/Microsoft.NETCore.App.runtimeconfig.json
  rm -f "$config"
  echo '{"runtimeOptions":{"configProperties":{"Switch.System.Reflection.ForceEmitInvoke":true}}}' >"$config"
}

# add_apphost DLL: the SDK writes the library's name over this placeholder in the same way.
add_apphost() {
  local exe=${1%.dll}.exe placeholder
  placeholder=$(printf foobar | sha256sum | cut -c1-64)
  cp "$(newest microsoft.netcore.app.host)/runtimes/win-x64/native/apphost.exe" "$exe"
  printf '%s\0' "${1##*/}" | dd of="$exe" bs=1 seek="$(grep -abo "$placeholder" "$exe" | cut -d: -f1)" conv=notrunc status=none
}

# PowerShell's Windows build expects the desktop runtime, so take those libraries from its Unix build.
install_powershell() {
  local own source
  own=$(dirname "$(find "$cache/powershell" -name pwsh.exe)")
  for source in "$own"/{runtimes/win-x64/{native,lib/netstandard1.6},runtimes/win/lib/net10.0,.,../unix/runtimes/win/lib/net10.0,../unix}; do
    find "$source" -mindepth 1 -maxdepth 1 ! -name '*.json' -exec ln -s -t "$work/pwsh" {} + 2>/dev/null || true
  done
  cp src/Dcron.Cli/bin/Release/net11.0/dcron.runtimeconfig.json "$work/pwsh/pwsh.runtimeconfig.json"
}

has_succeeded() { curl -s --noproxy '*' "http://127.0.0.1:8080/api/executions?job=$1&outcome=Succeeded" | grep '"outcome":"Succeeded"'; }

runs_the_examples() {
  local job deadline=$((SECONDS + 120))
  add_apphost src/Dcron.Node/bin/Release/net11.0/dcrond.dll
  touch artifacts/built
  printf '%s\n' 'function dotnet { $dll, $more = $args; & (Join-Path $PWD ($dll -replace "dll$", "exe")) @more }' \
    './build.ps1 run --data-dir artifacts/platforms/wine/data' >"$work/run.ps1"
  # Without a terminal, PowerShell exits at once.
  sleep 240 | POWERSHELL_TELEMETRY_OPTOUT=1 POWERSHELL_UPDATECHECK=Off \
    script --quiet --command "wine '$work/pwsh/pwsh.exe' -NoProfile -ExecutionPolicy Bypass -File 'Z:$work/run.ps1'" /dev/null &
  for job in $(grep -oP 'name=\K\S+' docs/examples/windows.crontab | grep -vx broken); do
    until has_succeeded "$job"; do
      ((SECONDS < deadline)) || return 1
      curl -s --noproxy '*' -X POST "http://127.0.0.1:8080/api/jobs/$job/run" || true
      sleep 3
    done
  done
}

# Wine cannot create elliptic-curve keys. Test failures for that reason are tolerated; any other fails the check.
passes() {
  local program=tests/$1/bin/Release/net11.0/$1 results=$work/$1.xml failures keyless
  add_apphost "$program.dll"
  # The excluded specs need a key too, but see only a status 500, or hang in Wine's exception handling.
  timeout --kill-after 5 400 wine "$program.exe" -noLogo -noColor -longRunning 30 -trait- tier=system \
    -class- '*.ApiFuzzSpec' -class- '*.ApiExamplesSpec' -class- '*.RecordedApiSpec' -class- 'Dcron.Core.Tests.Trust.*' \
    -xml "Z:$results" </dev/null 2>&1 | cat
  [[ -s $results ]] || return
  failures=$(grep -o '<failure ' "$results" | wc -l)
  keyless=$(tr -d '\r\n' <"$results" | sed 's/<failure /\n&/g' | grep -c '^<failure .*0x80090029')
  echo "Result: $(grep -o 'result="Pass"' "$results" | wc -l) passed, $(grep -o 'result="Skip"' "$results" | wc -l) skipped, $keyless need a key"
  ((failures == keyless))
}

# check DESCRIPTION LOG COMMAND...
check() {
  if "${@:3}" >"$work/$2.log" 2>&1; then echo "ok $1$(sed -n 's/^Result:/:/p' "$work/$2.log")"; else echo "FAILED $1; see $work/$2.log"; fi
}

install_runtime
install_powershell
export WINEPREFIX=$work/prefix WINEDEBUG=-all WINEDLLOVERRIDES=appwiz.cpl,mshtml,winemenubuilder.exe,winedbg.exe= LC_ALL=C.UTF-8
export DOTNET_ROOT_X64=Z:$work/dotnet DOTNET_EnableWriteXorExecute=0 DOTNET_TieredPGO=0
# Exceptions overflow the default stack of 1.5 MiB under Wine, and the process then hangs or crashes.
export DOTNET_DefaultStackSize=0x4000000 DOTNET_Thread_DefaultStackSize=0x4000000
unset DISPLAY DOTNET_ROOT
export work packages
export -f newest add_apphost has_succeeded runs_the_examples passes check

# Everything in these namespaces ends with their first process.
unshare --net --pid --fork --mount-proc --kill-child bash -euc '
  ip link set lo up
  wine winecfg -v win10 &>/dev/null
  if (($# == 0)); then check "under Wine, build.ps1 runs a node and all its examples" run runs_the_examples; wineserver --kill || true; fi
  for project in ${@:-$(cd tests && grep -L SystemTestAttribute *.Tests/*.csproj | cut -d/ -f1)}; do
    check "under Wine, $project passes" "$project" passes "$project"
  done' bash "$@"
