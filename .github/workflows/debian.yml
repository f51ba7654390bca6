# The tests and the container image need Debian 12's packages, and root's rights to create namespaces.
name: Run on Debian

on:
  workflow_call:
    inputs:
      command: { type: string, required: true }
      timeout-minutes: { type: number, default: 240 }
      upload-packages: { type: boolean, default: false }

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.timeout-minutes }}
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install --yes bzip2 ca-certificates curl git iproute2 jq libicu72 procps
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The upgrade tests build earlier releases.
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - if: contains(inputs.command, 'kubernetes')
        uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-root-path: /opt/mamba
          environment-name: kubernetes
          create-args: --channel conda-forge etcd kubernetes-server kubernetes-client
      - run: |
          git config --global --add safe.directory "$PWD"
          export PATH="$PATH:/opt/mamba/envs/kubernetes/bin"
          ${{ inputs.command }}
      - if: inputs.upload-packages
        uses: actions/upload-artifact@v7
        with:
          name: packages
          path: artifacts/packages
          if-no-files-found: error
