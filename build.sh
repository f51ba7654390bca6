#!/usr/bin/env bash
# The one entry to building Dcron: ./build.sh run|test|explore|chaos|takeover|ci|bench|publish|pack|deps. The work is done by dotnet; build.ps1 has the same verbs.
set -euo pipefail
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

usage() {
  cat <<'USAGE'
usage: ./build.sh VERB [arguments]

  run [arguments]    build dcrond and dcron, and start one node on 127.0.0.1:8080 with its data in ./data; the arguments go to dcrond
  test [what]        run the tests that need only the SDK. Or:
                       all       every test on the published build, with servers, browser, packages, chaos and a short benchmark
                       vm        install the deb in a Debian guest, and test limits, restarts, an upgrade, a reboot and a power cut
                       platforms run a node of the arm64 build under qemu-user, and one of the musl build
                       cron      run the same crontabs under Debian's cron and under Dcron, and test the package dcron-cron
                       NAME...   every test of the projects whose name contains NAME
                     These five install the Debian packages that they need.
  explore [seconds]  try new seeds for that long (300) in each of: the scheduler and membership simulations, the lists of jobs, and three parser fuzzers
  chaos [options]    run a real cluster under faults for two minutes and check what came of it; --help tells the options
  takeover [options] strike a real cluster again and again and measure its takeovers; --help tells the options
  ci                 the same as test all
  bench [arguments]  run the benchmark program
  publish            put dcrond, dcron and connectors into folders of those names in artifacts
  pack [platforms]   put debs, archives, the image and the NuGet packages into artifacts/packages
  deps [projects]    install what the system tests need (Debian): etcd, PostgreSQL, Chromium and more
USAGE
}

do_run() {
  dotnet build src/Dcron.Node --configuration Release --verbosity quiet
  dotnet build src/Dcron.Cli --configuration Release --verbosity quiet
  exec dotnet src/Dcron.Node/bin/Release/net10.0/dcrond.dll --config hocon/single.conf --config docs/examples/adopt.conf \
    --set dcron.data-dir=data --set dcron.first-start.crontab=docs/examples/crontab "$@"
}

# Whoever reads the last line learns it there, too.
fail() {
  echo "0 passed, 1 failed, 0 skipped"
  exit 1
}

# Compiler, tests and their nodes share few processors and live briefly: profiling, spinning and mapping new code twice cost them more than they give.
spare_processors() {
  export DOTNET_TieredPGO=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 DOTNET_EnableWriteXorExecute=0
}

# Installing waits for the network while building has the processors.
do_test() {
  case "$*" in
    all) do_ci ;;
    vm | platforms | cron) exec bash "tests/$1/run.sh" ;;
  esac
  spare_processors
  if (($# > 0)); then do_deps "$@" & fi
  dotnet build Dcron.sln --configuration Debug --verbosity quiet || fail
  wait
  exec dotnet tests/Dcron.Suite/bin/Debug/net10.0/Dcron.Suite.dll "$@"
}

# What is tested is what is shipped. All is compiled once, since every step has the same options; the suite builds the tests while chaos runs.
do_ci() {
  local options=(-p:Configuration=Release -p:UseCurrentRuntimeIdentifier=true -p:AppendRuntimeIdentifierToOutputPath=false -p:SelfContained=false
    -p:PublishReadyToRun=true --verbosity quiet)
  spare_processors
  do_deps &
  dotnet restore Dcron.sln "${options[@]}" || fail
  options+=(--no-restore)
  dotnet publish src/Dcron.Node "${options[@]}" --output artifacts/dcrond || fail
  dotnet publish src/Dcron.Cli "${options[@]}" --output artifacts/dcron || fail
  dotnet build tests/Dcron.Chaos "${options[@]}" || fail
  dotnet build tests/Dcron.Suite "${options[@]}" || fail
  wait
  # Beside the build of the tests. Those that need it wait for it, or try again and say why it fails.
  bash tests/Dcron.Packages.Tests/Debian/bootstrap.sh &>/dev/null &
  echo "published after $SECONDS s"
  DCRON_PUBLISHED=$PWD/artifacts exec dotnet tests/Dcron.Suite/bin/Release/net10.0/Dcron.Suite.dll --ci "${options[@]}"
}

do_explore() {
  explore_with Dcron.Actors.Tests '*Keeps_its_promises_whatever_happens' "$@"
  explore_with Dcron.Node.Tests '*Lists_agree_whatever_happens' "$@"
  for project in Core Actors Node; do explore_with "Dcron.$project.Tests" '*Survives_fuzzing_for_longer' "$@"; done
}

explore_with() {
  dotnet build "tests/$1" --configuration Release --verbosity quiet
  CsCheck_Time=${3:-300} "tests/$1/bin/Release/net10.0/$1" -explicit only -method "$2"
}

do_chaos() {
  do_deps chaos
  publish_node
  dotnet build tests/Dcron.Chaos --configuration Debug --verbosity quiet
  exec tests/Dcron.Chaos/bin/Debug/net10.0/Dcron.Chaos "$@"
}

# The same program: it strikes the same kind of cluster, and measures instead of checking.
do_takeover() {
  do_chaos takeover "$@"
}

# What is measured is what is shipped.
do_bench() {
  do_publish
  if [[ " $* " == *" peers"* ]]; then dotnet publish bench/Dcron.Peers "${publish_options[@]}" --output artifacts/Dcron.Peers; fi
  DCRON_PUBLISHED=artifacts dotnet run --configuration Release --project bench/Dcron.Benchmarks -- "$@"
}

# The analyzers have their say when the solution is built.
publish_options=(--configuration Release --use-current-runtime --no-self-contained -p:PublishReadyToRun=true -p:RunAnalyzers=false --verbosity quiet)

publish_node() {
  dotnet publish src/Dcron.Node "${publish_options[@]}" --output artifacts/dcrond
}

do_publish() {
  publish_node
  dotnet publish src/Dcron.Cli "${publish_options[@]}" --output artifacts/dcron
  dotnet publish src/Dcron.Connectors "${publish_options[@]}" -p:PublishReadyToRun=false --output artifacts/connectors
  ls -l artifacts/dcrond/dcrond artifacts/dcron/dcron
}

do_pack() {
  spare_processors
  dotnet run --project packaging/Dcron.Pack --configuration Release -- "$@"
}

do_deps() {
  source ./packaging/test-deps.sh
}

verb=${1:-}
if (($# > 0)); then shift; fi
case "$verb" in
  run | test | explore | chaos | takeover | ci | bench | publish | pack | deps) "do_$verb" "$@" ;;
  help | -h | --help) usage ;;
  *) usage >&2; exit 64 ;;
esac
