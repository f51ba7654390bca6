# Sourced by machine.sh: accounts, PAM settings, and the crontabs that observe them.
groupadd reports
useradd --create-home --groups reports alice
useradd --create-home tight
useradd --create-home --expiredate 2020-01-01 expired
useradd --create-home denied
useradd --create-home --shell /usr/sbin/nologin service
useradd --home-dir /nonexistent homeless
install -d -m 700 /srv/private
install -d /srv/private/inside

printf '%s\n' APP_ENV=production OVERRIDDEN=pam PATH=/opt/pam:/usr/bin:/bin >/etc/environment
echo LANG=C.UTF-8 >/etc/default/locale
echo '-:denied:cron' >>/etc/security/access.conf
echo 'cron*;*;service;Al0000-2400;reports' >>/etc/security/group.conf
cat >>"$pam" <<'PAM'
auth optional pam_group.so
account required pam_access.so
session [success=1 default=ignore] pam_succeed_if.so quiet user != alice
session required pam_umask.so umask=0077
PAM
cat >/etc/security/limits.d/test.conf <<'LIMITS'
alice - nproc 200
alice - nofile 4096
alice - fsize 1048576
alice - priority 10
tight - as 65536
tight - data 8192
tight - nofile 16
tight - fsize 16
tight - stack 512
LIMITS

install -m 644 sessions.cron /etc/cron.d/sessions
install -m 644 mail.cron /etc/cron.d/mail
crontab -u alice alice.cron
