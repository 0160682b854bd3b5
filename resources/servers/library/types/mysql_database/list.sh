#!/bin/sh
# Lists the databases. It always names the encoding, because the default differs between servers.
# shellcheck disable=SC2154 # settle and the shared files set them
set -eu
# shellcheck source=../shared/mysql-list.sh
. "${0%/*}/mysql-list.sh"

found=$(sql <<'SQL'
SELECT @@datadir, default_character_set_name, IF(default_collation_name = default_collate_name, '-', default_collation_name), REPLACE(schema_name, CHAR(10), '\n')
FROM information_schema.schemata JOIN information_schema.character_sets ON character_set_name = default_character_set_name
WHERE schema_name NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') AND schema_name NOT LIKE '#mysql50#%' ORDER BY schema_name;
SQL
)
printf '%s\n' "$found" | while IFS=$tab read -r data encoding collation name; do
  if [ -z "$name" ] || is_packaged dbname "$name" || { [ -d "$data/$name" ] && ! is_new "$data/$name"; }; then continue; fi
  emit "$name" "encoding=$encoding" "collation=${collation#-}" "@packages=$package" @data=true
done
