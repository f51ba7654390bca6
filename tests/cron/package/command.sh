# Checks of the crontab command.

# Prints each case's output and exit code. Omits the documented differences: the option list in the usage text, and the
# line number and explanation of a syntax error.
transcript() {
  local user command
  # cron notices an edit only by the file's time, in seconds.
  printf '#!/bin/sh\nread -r line; echo "$line" >"$1"; touch -d 2001-01-01 "$1"\n' | install /dev/fd/0 /usr/local/bin/rewrite
  while read -r user command; do
    echo "== $user: $command"
    as "$user" "$command" </dev/null 2>/tmp/errors
    echo "exit $?"
    sed -E '/\{ -e \| -l \| -r \}/q; s/crontab\.[[:alnum:]]{6}/crontab.X/; s/^(".*"):[0-9]+: ([^:]*).*/\1: \2/; s/^/stderr: /' /tmp/errors
  done </share/cases.txt
}

serves_beside_idle_connections() {
  python3 - <<'END'
import os, pwd, socket, subprocess
os.seteuid(pwd.getpwnam('other').pw_uid)
idle = [socket.socket(socket.AF_UNIX) for _ in range(200)]
for client in idle:
    client.connect('/run/dcron-crontab.sock')
os.seteuid(0)
assert b'minutes' in subprocess.check_output(['crontab', '-l'], user='app')
admitted = 64
assert sum(client.recv(1)[0] == admitted for client in idle) == 2
END
}

keeps_an_edit() {
  as app 'EDITOR="cd; touch editing; until [ -e stopped ]; do sleep 0.2; done; echo @daily kept >>" crontab -e' 2>/tmp/errors &
  until_true test -e /home/app/editing && systemctl stop dcrond && touch /home/app/stopped || return
  wait $!
  (($? == 69)) && grep '@daily kept' "$(sed -n 's/.*edits left in //p' /tmp/errors)"
}

root_needs_no_node() { ! systemctl is-active dcrond && echo '@yearly true' | crontab - && crontab -l | grep @yearly && crontab -r; }
