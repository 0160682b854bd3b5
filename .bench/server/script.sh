#!/bin/sh
# The same server by hand. It checks before it changes, but has no plan, no atomic write
# and no memory of a restart that it owes.
set -eu
cd "$(dirname "$0")"
packages="at cowsay figlet htop logrotate ncdu pv sl tree whois"
dpkg -s $packages >/dev/null 2>&1 || DEBIAN_FRONTEND=noninteractive apt-get install -qy $packages

for user in ana ben cai dev eli; do
  id $user >/dev/null 2>&1 || useradd -m -s /bin/bash -G adm $user
done

site() {
  echo "name site$1"
  for backend in 10.0.0.1 10.0.0.2 10.0.0.3; do echo "backend $backend:$((8000 + $1))"; done
}
mkdir -p /etc/app /srv/static
cp -u static/* /srv/static
for n in $(seq 20); do
  site "$n" >"/etc/app/site$n.conf"
  grep -q "^SETTING_$n=" /etc/environment || echo "SETTING_$n=on" >>/etc/environment
done

units= changed=
for n in $(seq 5); do
  site "$n" | cmp -s - "/etc/app/app$n.conf" || { site "$n" >"/etc/app/app$n.conf" && changed="$changed app$n"; }
  cmp -s app.service "/etc/systemd/system/app$n.service" || { cp app.service "/etc/systemd/system/app$n.service" && units="$units app$n"; }
done
[ -z "$units" ] || systemctl enable $units
[ -z "$changed" ] || systemctl restart $changed
systemctl start app1 app2 app3 app4 app5
