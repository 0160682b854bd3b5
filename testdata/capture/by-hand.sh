#!/bin/sh
# What an admin does on the image, without a pause after apt.
set -eu
echo 'relay relay/name string mail' | debconf-set-selections
apt-get -qq install relay
sed -i 's/^#port 25/port 26/' /etc/relay/relay.conf
echo 'password hunter2-of-relay' >>/etc/relay/relay.conf
chmod 640 /etc/relay/other.conf
rm /etc/relay/conf.d/default
cp /etc/relay/relay.conf /etc/relay/relay.conf.bak
# shellcheck disable=SC2016 # it has to stay text
echo 'name ${host.hostname}' >'/etc/relay/conf.d/a ${var.b}: #c'
groupadd ops
useradd -m -G ops -p "$(openssl passwd -6 -salt hunter2 x)" eve
useradd -m -e 1 -p '!*' leaver
usermod -aG ops relayd
mkdir -p /opt/job/uploads /var/backups/job
echo picture >/opt/job/uploads/a
printf '#!/bin/sh\n: login hunter2-of-relay >/var/backups/job/last\nexec sleep infinity\n' >/opt/job/run
chmod +x /opt/job/run
chown -R eve /opt/job
sed 's,/bin/sleep.*,/opt/job/run,' /lib/systemd/system/relay.service >/etc/systemd/system/job.service
systemctl enable --now job
systemctl mask suspend.target
ln -sf /usr/share/zoneinfo/Asia/Tokyo /etc/localtime
echo Asia/Tokyo >/etc/timezone
echo LANG=C.UTF-8 >/etc/default/locale
update-alternatives --set pager /bin/more
