#!/bin/sh
# Makes what manifests/examples/app gets from the network, in a disposable machine: the
# repository /var/lib/origin/shop.git with the tags v1 and v2, and an index for pip.
set -eu
mkdir -p /var/lib/origin/wheels /var/lib/origin/work
cd /var/lib/origin/work
printf '[global]\nno-index = true\nfind-links = /var/lib/origin/wheels\n' >/etc/pip.conf
git config --system safe.directory '*'
git init -qb main
for version in 1 2; do
  python3 - "$version" <<'PYTHON'
import sys, zipfile
version = sys.argv[1]
with zipfile.ZipFile(f"../wheels/theme-{version}-py3-none-any.whl", "w") as z:
    info = f"theme-{version}.dist-info/"
    z.writestr("theme.py", f"version = {version}")
    z.writestr(info + "METADATA", f"Metadata-Version: 2.1\nName: theme\nVersion: {version}\n")
    z.writestr(info + "WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
    z.writestr(info + "RECORD", "")
PYTHON
  echo "theme==$version" >requirements.txt
  cat >app.py <<PYTHON
import json, subprocess, theme, wsgiref.simple_server
settings = json.load(open("/etc/shop/settings.json"))

def app(environ, respond):
    role = subprocess.check_output(["/usr/bin/psql", "-XAtw", "-h", "127.0.0.1", "-c", "SELECT current_user"],
                                   env={"PGPASSWORD": settings["database_password"]}, text=True)
    respond("200 OK", [])
    return [f"shop $version, theme {theme.version}, key of {len(settings['secret_key'])}, role {role}".encode()]

wsgiref.simple_server.make_server("127.0.0.1", 8000, app).serve_forever()
PYTHON
  git add .
  git -c user.name=test -c user.email=test@example.org commit -qm "Version $version"
  git tag "v$version"
done
git clone -q --bare . ../shop.git
