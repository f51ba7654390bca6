name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  # The README's two commands, on each operating system.
  quick:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, build: ./build.sh }
          - { os: macos-latest, build: ./build.sh }
          - { os: windows-latest, build: powershell -ExecutionPolicy Bypass -File build.ps1 }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - name: Start a node, and run an example job
        run: |
          ${{ matrix.build }} run &
          curl --fail --silent --show-error --retry 300 --retry-delay 2 --retry-all-errors http://127.0.0.1:8080/api/jobs/hello
          dotnet src/Dcron.Cli/bin/Release/net11.0/dcron.dll run hello --follow
          curl --fail --silent --show-error --request POST http://127.0.0.1:8080/v1/leave
          wait
      - name: Run the quick tests
        run: ${{ matrix.build }} test

  # The other jobs compile this adapter only against stand-in declarations.
  petabridge-cmd:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - run: dotnet publish src/Dcron.Node -p:PetabridgeCmd=true --output artifacts/dcrond
      - run: dotnet tool install pbm --version 1.4.4 --tool-path artifacts/pbm --allow-roll-forward
      - name: List the jobs with pbm, on a port that listens only on loopback
        run: |
          artifacts/dcrond/dcrond --data-dir data --set dcron.first-start.crontab=docs/examples/crontab &
          curl --fail --silent --show-error --retry 60 --retry-delay 2 --retry-all-errors http://127.0.0.1:8080/api/jobs/hello
          artifacts/pbm/pbm 127.0.0.1:9110 dcron jobs | grep hello
          ss --listening --tcp --numeric 'sport = 9110' | grep --fixed-strings 127.0.0.1
          curl --fail --silent --show-error --request POST http://127.0.0.1:8080/v1/leave
          wait

  all:
    uses: ./.github/workflows/debian.yml
    with:
      command: .ci/run
      timeout-minutes: 90

  release-tier:
    uses: ./.github/workflows/debian.yml
    with:
      command: ./build.sh test release
