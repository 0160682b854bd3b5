#!/bin/sh
# What an admin, an upgrade and some programs do over the years, on the image with openssh-server and sudo.
set -eu
sed -i 's/^#PasswordAuthentication yes/PasswordAuthentication no/' /etc/ssh/sshd_config
dpkg-reconfigure -f noninteractive openssh-server
apt-get -qq install relay
# The log of dpkg has whole seconds, so what follows needs a later second.
until [ "$(touch /tmp/now && stat -c %Y /tmp/now)" -gt "$(stat -c %Y /var/log/dpkg.log)" ]; do :; done
sed -i s/made/replaced/ /etc/relay/generated
echo 'limit 5' >>/etc/relay/relay.conf
echo 'MaxSessions 9' >/etc/ssh/sshd_config.d/own.conf
echo '# none' >/etc/sudoers.d/90-cloud-init-users
chmod 440 /etc/sudoers.d/*

useradd -m -u 2000 -p '*' bob
echo 'bob ALL=(ALL) NOPASSWD: /bin/true' | install -m 440 /dev/stdin /etc/sudoers.d/bob
echo '0 6 * * * true' | install -D -m 600 -o bob /dev/stdin /var/spool/cron/crontabs/bob
echo 'set number' | install -m 644 -o bob /dev/stdin /home/bob/.vimrc
echo '0 6 * * * root true' >/etc/cron.d/report

echo MODE=1 >/etc/jobs.conf
for unit in one two; do
  sed 's,^ExecStart,EnvironmentFile=/etc/jobs.conf\n&,' /lib/systemd/system/relay.service >/etc/systemd/system/$unit.service
done
systemctl enable --now one two

ssh-keygen -q -t ed25519 -N '' -f /share/site/key
useradd --system -m -d /srv/forge forge
echo "no-pty,command=\"/usr/bin/gitea serv key-1\" $(cat /share/site/key.pub)" | install -D -o forge /dev/stdin /srv/forge/.ssh/authorized_keys
echo 'repo shop' >/srv/forge/rules.conf
useradd --system -m -p '*' borg
for user in borg bob; do
  install -d -m 700 -o $user -g $user /home/$user/.ssh
  echo "command=\"borg serve\" $(cat /share/site/key.pub)" | install -m 600 -o $user -g $user /dev/stdin /home/$user/.ssh/authorized_keys
done
printf '[Service]\nUser=borg\nExecStart=/bin/true\n' >/etc/systemd/system/compact.service

mkdir -p /etc/letsencrypt/live/shop /etc/letsencrypt/archive/shop /etc/letsencrypt/renewal /etc/relay/sites-available /etc/relay/sites-enabled
echo 1 | tee /etc/letsencrypt/archive/shop/cert1.pem /etc/letsencrypt/renewal/shop.conf /var/lib/misc/hints
ln -s ../../archive/shop/cert1.pem /etc/letsencrypt/live/shop/cert.pem
printf 'certificate /etc/letsencrypt/live/shop/cert.pem\nhints /var/lib/misc/hints\n' >/etc/relay/sites-available/shop
echo 'name blog' >/etc/relay/sites-available/blog
ln -s ../sites-available/shop ../sites-available/blog /etc/relay/sites-enabled
systemctl try-restart ssh # settle reports a file that the running sshd has not read
