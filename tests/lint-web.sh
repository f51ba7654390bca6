#!/usr/bin/env bash
# Checks the format of the UI's JavaScript and CSS, and lints them. --write fixes what it can.
set -euo pipefail
cd "$(dirname "$0")/.."
exec npx --yes @biomejs/biome@2.6.13 check --config-path .config/biome.jsonc --error-on-warnings "$@" src/Dcron.Ui/wwwroot/*.{js,css}
