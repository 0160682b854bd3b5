#!/bin/sh
# Prints the version and the name of the cluster on port 5432, such as 15/main.
set -eu

clusters=$(pg_lsclusters --no-header)
while read -r version name port _; do
  if [ "$port" = 5432 ]; then
    echo "$version/$name"
    exit 0
  fi
done <<END
$clusters
END

# Debian gives a new cluster another port if this one is taken. The check port then names the process.
echo "PostgreSQL has no cluster on port 5432; see pg_lsclusters, and the setting port in postgresql.conf" >&2
exit 1
