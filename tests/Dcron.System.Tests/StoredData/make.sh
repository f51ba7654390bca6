#!/usr/bin/env bash
# Keeps what a release stores, for StoredDataSpec: make.sh FORMAT REVISION, such as make.sh 3 fb0397ff.
# Publishes that revision in a folder of its own, has its node fill a store of each kind, and packs them into the folder FORMAT beside this script.
set -euo pipefail
format=${1:?the number of the format} revision=${2:?the revision that is released}
if [[ -e $(dirname "$0")/$format ]]; then
  echo "Format $format is already stored, and must not be written again." >&2
  exit 1
fi
cd "$(dirname "$0")/../../.."

work=$(mktemp -d)
trap 'git worktree remove --force "$work/source"; rm -rf "$work"' EXIT
git worktree add --detach "$work/source" "$revision"
dotnet publish "$work/source/src/Dcron.Node" --configuration Release --use-current-runtime --no-self-contained --verbosity quiet --output "$work/dcrond"
dotnet build tests/Dcron.System.Tests --configuration Debug --verbosity quiet
DCRON_PUBLISHED=$work DCRON_STORED_FORMAT=$format tests/Dcron.System.Tests/bin/Debug/net11.0/Dcron.System.Tests -explicit only -class '*StoredDataMaker' -class '*StoredFolderMaker'
ls -l "tests/Dcron.System.Tests/StoredData/$format"
