#!/usr/bin/env bash
# Build entry point: ./build.sh run|cluster|test|explore|chaos|takeover|ci|bench|publish|pack|deps.
# It wraps dotnet. build.ps1 has the same verbs.
set -euo pipefail
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

usage() {
  cat <<'USAGE'
usage: ./build.sh VERB [arguments]

  run [arguments]    build dcrond and dcron, and start one node on 127.0.0.1:8080 with its data in ./data; the arguments go to dcrond
  cluster            start three local nodes with the example jobs, to try a failover; needs etcd
  test [what]        run the quick tests, which need only the SDK. Or:
                       all       what CI runs: analyzers, and tests of the published build with servers, browser, packages and chaos
                       release   whole simulations, older upgrades and long scenarios; run it before a release
                       vm        install the deb in a Debian guest, and test limits, restarts, an upgrade, a reboot and a power cut
                       platforms run a node of the arm64 build under qemu-user, and one of the musl build
                       cron      compare Dcron with Debian's cron and with cronie, and replace them by package and by archive
                       kubernetes  apply the manifests to a real API server with its controllers
                       NAME...   the projects whose name contains NAME, system tests included
                     These install the Debian packages that they need, as root or with sudo.
  explore [seconds]  run the quick tests with new seeds, then each simulation and fuzzer for that long (300)
  chaos [options]    run a real cluster under faults for two minutes and check the guarantees (Linux); --help lists the options
  takeover [options] measure the failover time of a real cluster (Linux); --help lists the options
  ci                 the same as test all
  bench [arguments]  run the benchmarks
  publish            publish dcrond, dcron and the connectors into artifacts
  pack [platforms]   build debs, archives, the image and the NuGet packages into artifacts/packages
  deps [projects]    install what the system tests need (Debian): etcd, PostgreSQL, Chromium and more
USAGE
}

# The compiler and the tests are short-lived and run on few cores, so PGO, spin-waiting and W^X slow them down.
tune_runtime() {
  export DOTNET_TieredPGO=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 DOTNET_EnableWriteXorExecute=0
}

# Without analyzers. Of these verbs, only "test all" runs them and fails on warnings.
build_options=(--configuration Release -p:Checks=false)

node=src/Dcron.Node/bin/Release/net11.0/dcrond.dll

# A timestamp check, because a no-op MSBuild run takes five seconds.
is_built() {
  [[ -e $node && -e artifacts/built ]] &&
    [[ -z $(find src hocon Directory.*.props global.json \( -name bin -o -name obj \) -prune -o -newer artifacts/built -print) ]]
}

build_programs() {
  if ! is_built; then
    echo "Building Dcron. The first build takes a minute or two."
    (tune_runtime && dotnet build src/Programs.slnf "${build_options[@]}" --verbosity minimal)
    mkdir -p artifacts
    touch artifacts/built
  fi
}

do_cluster() {
  build_programs
  exec bash docs/examples/local-cluster.sh artifacts/cluster "$PWD/$node" "$PWD/src/Dcron.Cli/bin/Release/net11.0/dcron.dll"
}

do_run() {
  build_programs
  exec dotnet "$node" --config hocon/single.conf --config docs/examples/adopt.conf \
    --set dcron.data-dir=data --set dcron.first-start.crontab=docs/examples/crontab "$@"
}

# Dcron.Suite builds and runs the tests. It needs a separate output directory, because it rebuilds its own solution.
do_test() {
  case "$*" in vm | platforms | cron | kubernetes) exec bash "tests/$1/run.sh" ;; esac
  tune_runtime
  echo "Building the test runner."
  if ! dotnet build tests/Dcron.Suite "${build_options[@]}" --artifacts-path artifacts/suite --verbosity quiet; then
    echo "0 passed, 1 failed, 0 skipped"
    exit 1
  fi
  exec dotnet artifacts/suite/bin/Dcron.Suite/release/Dcron.Suite.dll "$@"
}

do_ci() {
  do_test all
}

do_explore() {
  do_test explore "$@"
}

do_chaos() {
  do_deps chaos
  publish_node
  dotnet build tests/Dcron.Chaos "${build_options[@]}" --verbosity quiet
  exec tests/Dcron.Chaos/bin/Release/net11.0/Dcron.Chaos "$@"
}

do_takeover() {
  do_chaos takeover "$@"
}

# Benchmarks measure the published build.
do_bench() {
  do_publish
  if [[ " $* " == *" peers"* ]]; then dotnet publish bench/Dcron.Peers "${publish_options[@]}" --output artifacts/Dcron.Peers; fi
  DCRON_PUBLISHED=artifacts dotnet run "${build_options[@]}" --project bench/Dcron.Benchmarks -- "$@"
}

publish_options=("${build_options[@]}" --use-current-runtime --no-self-contained -p:PublishReadyToRun=true --verbosity quiet)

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
  tune_runtime
  dotnet run --project packaging/Dcron.Pack "${build_options[@]}" -- "$@"
}

do_deps() {
  source ./packaging/test-deps.sh
}

verb=${1:-}
if (($# > 0)); then shift; fi
case "$verb" in
  run | cluster | test | explore | chaos | takeover | ci | bench | publish | pack | deps) "do_$verb" "$@" ;;
  help | -h | --help) usage ;;
  *) usage >&2; exit 64 ;;
esac
