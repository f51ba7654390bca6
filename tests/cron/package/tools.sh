# with_TOOL USER [HOUR]: sets that tool's job to this hour, or removes it.

with_ansible() {
  local state=absent
  [[ -z ${2:-} ]] || state="present minute=0 hour=$2 job=/opt/managed"
  as "$1" "ansible localhost --connection local --module-name cron --args 'name=report state=$state'"
}

with_whenever() {
  local action=clear
  [[ -z ${2:-} ]] || action=update
  echo "every(:day, at: '${2:-1}:00 am') { command '/opt/managed' }" | as "$1" "cat >schedule.rb; whenever --load-file schedule.rb --$action-crontab shop"
}

with_python_crontab() {
  as "$1" "python3 - ${2:-}" <<'END'
import sys
from crontab import CronTab
with CronTab(user=True) as tab:
    job = next(tab.find_comment('report'), None) or tab.new(command='/opt/managed', comment='report')
    if sys.argv[1:]:
        job.setall(f'0 {sys.argv[1]} * * *')
    else:
        tab.remove(job)
END
}

managed_job() { dcron job list --search /opt/managed --output "$1"; }

is_at() { managed_job json | grep -F "0 $1 * * *" && lists /opt/managed; }

is_gone() { local names && names=$(managed_job name) && [[ -z $names ]]; }

# manages_a_job TOOL USER: the job keeps its name, and so its history, when its time changes.
manages_a_job() {
  local name
  "with_$1" "$2" 3 && until_true is_at 3 && name=$(managed_job name) && dcron job show "$name" --output json | grep "\"user\": *\"$2\"" &&
    "with_$1" "$2" 4 && until_true is_at 4 && [[ $(managed_job name) == "$name" ]] &&
    "with_$1" "$2" && until_true is_gone && crontab -u app -l | grep minutes && crontab -u app /home/app/crontab
}

# Ansible would report success for a removal if the crontab looked empty.
tools_fail_without_node() { ! with_ansible app && ! with_whenever app 3 && ! with_python_crontab app 3 && crontab -u app -l | diff /home/app/crontab -; }
