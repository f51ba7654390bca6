#!/usr/bin/env bash
# base.sh DIRECTORY: writes DIRECTORY/base.tar, the image's base layer with the runtime's dependencies and common shell
# tools. It uses this machine's apt sources. Packages are unpacked, not installed, so it needs no root or daemon.
set -euo pipefail
umask 022
cd "$1"
packages=(base-files base-passwd bash ca-certificates coreutils curl dash findutils grep gzip hostname libc-bin libstdc++6 mawk netbase sed tar tzdata util-linux)

mkdir -p debs/partial lists/partial root/usr/{bin,sbin,lib,lib64} root/var/lib/dpkg/status.d
touch status
apt=(apt-get -qq -o "Dir::State::status=$PWD/status" -o "Dir::State::extended_states=$PWD/marks" -o "Dir::Cache=$PWD" -o "Dir::Cache::archives=$PWD/debs"
  -o Debug::NoLocking=true -o Acquire::Retries=3 -o "APT::Sandbox::User=$(id -un)")
download() { "${apt[@]}" install --download-only --no-install-recommends "${packages[@]}"; }
# The machine's package lists may be stale or missing. Fetch a private copy instead of updating them.
if ! download 2>/dev/null; then
  apt+=(-o "Dir::State::lists=$PWD/lists")
  "${apt[@]}" update || true
  download
fi

for folder in bin sbin lib lib64; do ln -s "usr/$folder" "root/$folder"; done
for deb in debs/*.deb; do
  name=$(basename "${deb%%_*}")
  # Only maintainer scripts need these packages.
  case $name in debconf | dpkg | perl* | libperl* | usrmerge) continue ;; esac
  dpkg-deb --fsys-tarfile "$deb" | tar -xp -C root --no-same-owner --keep-directory-symlink --exclude=./usr/share/{man,info,locale}
  # Image scanners look here for the package list of an image without dpkg.
  dpkg-deb --field "$deb" >"root/var/lib/dpkg/status.d/$name"
done

# Do the setup that the maintainer scripts would have done.
cd root
{ cat usr/share/base-passwd/passwd.master; echo 'dcron:*:10001:10001:Dcron:/var/lib/dcron:/usr/sbin/nologin'; } >etc/passwd
{ cat usr/share/base-passwd/group.master; echo 'dcron:*:10001:'; } >etc/group
cp usr/share/libc-bin/nsswitch.conf etc/
awk 1 usr/share/ca-certificates/mozilla/*.crt >etc/ssl/certs/ca-certificates.crt
ln -s mawk usr/bin/awk
ln -s /usr/share/zoneinfo/Etc/UTC etc/localtime
find usr/share/doc -type f ! -name copyright -delete
find . -type f -perm /6000 -exec chmod ug-s {} +
# Writable for any user that the container runs as.
install -d -m 1777 var/lib/dcron
tar -cf ../base.tar --sort=name --owner=0 --group=0 --numeric-owner .
