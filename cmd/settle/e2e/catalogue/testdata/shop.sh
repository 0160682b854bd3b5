#!/bin/sh
# Makes the repository $1 of application.md from the program $2, with the tags v1 to v3.
set -eu
git init -q -b main "$1"
cp "$2" "$1/shop.py"
cd "$1"
: >requirements.txt
cat >manage.py <<'END'
import os, subprocess
sql = "CREATE TABLE IF NOT EXISTS migrated (version text); INSERT INTO migrated VALUES ('%s')" % open("version").read().strip()
subprocess.run(["psql", "-qc", sql, os.environ["DATABASE_URL"]], check=True)
END
cat >worker.py <<'END'
import os, shutil, signal
shutil.copyfile("version", "media/worker")
signal.pause()
END
for version in v1 v2 v3; do
  echo $version >version
  git add .
  git -c user.name=ana -c user.email=ana@example.org commit -qm $version
  git tag $version
done
