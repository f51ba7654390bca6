# A tag such as v0.5.0 runs every test tier, and drafts a release with the packages and their checksums.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - name: Check that the source and the changelog have the tag's version
        run: |
          grep --fixed-strings "<Version>${GITHUB_REF_NAME#v}</Version>" Directory.Build.props
          grep --fixed-strings --line-regexp "## ${GITHUB_REF_NAME#v}" docs/changelog.md

  ci:
    needs: version
    uses: ./.github/workflows/ci.yml

  other-tiers:
    needs: version
    uses: ./.github/workflows/weekly.yml

  pack:
    needs: version
    uses: ./.github/workflows/debian.yml
    with:
      command: DCRON_PROJECT_URL="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" ./build.sh pack
      upload-packages: true

  draft:
    needs: [ci, other-tiers, pack]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - run: sha256sum --check --strict SHA256SUMS
      - run: |
          gh release create "$GITHUB_REF_NAME" ./* --draft --verify-tag --title "Dcron ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/docs/changelog.md)."
