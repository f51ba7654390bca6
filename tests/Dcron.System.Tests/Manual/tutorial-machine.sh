#!/usr/bin/env bash
# tutorial-machine.sh DCROND.DLL DCRON.DLL SCRIPT: runs SCRIPT as on a fresh machine named host1, whose home directory is the current one.
# The machine has its own loopback, processes, mounts and host name, so default ports are free and every process ends with the script.
set -eu

if (($$ != 1)); then
  exec unshare --net --pid --uts --mount --fork --mount-proc --kill-child bash "$0" "$@"
fi

ip link set lo up
hostname host1
printf '127.0.0.1 localhost host1\n127.0.0.2 dkron\n' >hosts
mount --bind hosts /etc/hosts

# Settings, tokens and proxies of the user who runs the tests must not reach the programs.
unset "${!DCRON_@}" "${!AKKA_@}" "${!XDG_@}" {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY CURL_HOME
mkdir bin work tmp
export HOME=$PWD PATH=$PWD/bin:$PATH TMPDIR=$PWD/tmp TZ=UTC

printf '#!/bin/sh\nexec dotnet "%s" "$@"\n' "$1" >bin/dcrond
printf '#!/bin/sh\nexec dotnet "%s" "$@"\n' "$2" >bin/dcron
# Replaces cron's own command, which would edit the real crontab.
cat >bin/crontab <<'END'
#!/bin/sh
case $1 in
  -l) cat ~/crontab ;;
  -r) rm ~/crontab ;;
  *) cp "$1" ~/crontab ;;
esac
END
# Skips the build, and takes the place of the tutorial's first terminal.
cat >work/build.sh <<END
#!/bin/bash
bash '${0%/tests/*}/docs/examples/local-cluster.sh' artifacts/cluster '$1' '$2' >cluster.log 2>&1 &
until grep -qs Ctrl cluster.log; do kill -0 \$! || exit; sleep 1; done
cat cluster.log
END
chmod +x bin/* work/build.sh

cd work
exec bash -e "$3" 2>&1
