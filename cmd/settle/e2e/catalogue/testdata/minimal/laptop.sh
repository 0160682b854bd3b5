#!/bin/sh
# Gives the admin's computer its keys, and writes what the server gets to /share/files.
set -eu
echo 203.0.113.1 server.example.org shop.example.org mail.example.org git.example.org >>/etc/hosts
mkdir -p /root/.ssh
mount -t tmpfs -o mode=700 none /root/.ssh
printf 'StrictHostKeyChecking accept-new\nLogLevel error\nBatchMode yes\nKexAlgorithms curve25519-sha256\n' >/root/.ssh/config
for key in .ssh/id_ed25519 ben deploy-key; do ssh-keygen -qN '' -t ed25519 -f /root/$key; done
echo 'noproxy = *' >/root/.curlrc
git config --global user.name ana
git config --global user.email ana@example.org

mkdir -p /share/files
cd /share/files
install -D -m 600 /root/.ssh/id_ed25519.pub root/.ssh/authorized_keys
mkdir -p srv/git etc usr/local/share/ca-certificates root/.config/letsencrypt srv/wheels
cat /root/.ssh/id_ed25519.pub /root/deploy-key.pub >srv/git/authorized_keys
cp /etc/pebble/cert.pem usr/local/share/ca-certificates/pebble.crt
cp /root/.config/letsencrypt/cli.ini root/.config/letsencrypt

sh /share/shop.sh srv/git/shop.git /share/shop.py
git config -f etc/gitconfig url./srv/git/.insteadOf https://git.example.org/

python3 - <<'END'
import zipfile
with zipfile.ZipFile("srv/wheels/prices-1-py3-none-any.whl", "w") as wheel:
    wheel.writestr("prices.py", "")
    wheel.writestr("prices-1.dist-info/METADATA", "Metadata-Version: 2.1\nName: prices\nVersion: 1\n")
    wheel.writestr("prices-1.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
    wheel.writestr("prices-1.dist-info/RECORD", "")
END
