# The test tiers that CI leaves out.
name: Weekly

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  tier:
    strategy:
      fail-fast: false
      matrix:
        verb: [test cron, test vm, test platforms, test kubernetes, explore]
    uses: ./.github/workflows/debian.yml
    with:
      command: ./build.sh ${{ matrix.verb }}
