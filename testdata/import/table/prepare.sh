# Runs as root in a disposable machine, in the directory of the playbook, before the commands of the targets.
# shellcheck shell=sh
umask 022

# put FILE TEXT [MODE [OWNER]] writes a file. TEXT may have \n.
put() {
  printf '%b' "$2" >"$1"
  [ -z "${3-}" ] || chmod "$3" "$1"
  [ -z "${4-}" ] || chown "$4" "$1"
}

# folder DIRECTORY MODE [OWNER] makes a directory.
folder() {
  mkdir -p "$1"
  chmod "$2" "$1"
  [ -z "${3-}" ] || chown "$3" "$1"
}

# The record must not depend on the settings of the machine.
rm -rf /etc/skel
mkdir /etc/skel /share/home
put /etc/skel/.profile 'skeleton\n'
mount --bind /share/home /home
printf '%s\n' 'UMASK 022' 'UID_MAX 60000' 'GID_MAX 60000' 'USERGROUPS_ENAB yes' 'PASS_MIN_DAYS 0' 'PASS_MAX_DAYS 99999' 'MAIL_DIR /var/mail' >/etc/login.defs
echo SHELL=/bin/sh >/etc/default/useradd

mkdir -p files/tree/sub files/scripts templates
put files/app.conf 'new\n'
put files/run.sh 'new\n' 755
put files/scripts/run.sh 'new\n' 755
put files/tree/sub/a 'new\n'
put files/tree/sub/c 'new\n' # for a tree with one file, Ansible reports no change
put files/key.pem '-----BEGIN PRIVATE KEY-----\n'
put templates/app.conf.j2 '{% if true %}\n{{ "new" }}\n{% endif %}\n'

# The test serves /share/www.
mkdir -p /share/www/app
cd /share/www || exit
put app.conf 'new\n'
put app/a 'new\n'
tar -czf app.tgz --owner daemon --group daemon app
tar -czf shared.tgz --mode g+w app
