#!/bin/sh
# Prints the version and the name of the cluster on port 5432, such as 15/main.
set -eu

# pg_lsclusters takes three times as long as postgres -C, which only reads the settings of one cluster.
set -- /etc/postgresql/*/*/postgresql.conf
directory=${1%/*}
cluster=${directory#/etc/postgresql/}
server=/usr/lib/postgresql/${cluster%/*}/bin/postgres
if [ $# = 1 ] && [ "$("$server" -C port -D "$directory" 2>/dev/null)" = 5432 ]; then
  echo "$cluster"
  exit 0
fi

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
