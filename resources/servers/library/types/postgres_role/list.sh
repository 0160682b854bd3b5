#!/bin/sh
# Lists the roles. PostgreSQL does not record their age. Of its own role, only a password counts.
# shellcheck disable=SC2154 # settle and the shared files set them
set -eu
# shellcheck source=../shared/postgres-list.sh
. "${0%/*}/postgres-list.sh"

sql <<'SQL'
SELECT jsonb_build_object('name', rolname, 'packages', :'package', 'aliases', rolname || ' port=' || current_setting('port'),
  'properties', jsonb_build_object('password', rolpassword) || CASE WHEN r.oid = 10 THEN '{}' ELSE jsonb_build_object(
    'login', rolcanlogin, 'superuser', nullif(rolsuper, false), 'createdb', nullif(rolcreatedb, false),
    'createrole', nullif(rolcreaterole, false), 'replication', nullif(rolreplication, false), 'inherit', nullif(rolinherit, true),
    'bypassrls', nullif(rolbypassrls, false), 'connection_limit', nullif(rolconnlimit, -1),
    'member_of', (SELECT jsonb_agg(DISTINCT pg_get_userbyid(roleid)) FROM pg_auth_members WHERE member = r.oid)) END,
  'notes', concat_ws(E'\n',
    'its password ends on ' || nullif(rolvaliduntil, 'infinity')::date || ', and that of a new role does not',
    (SELECT 'not declared: its settings ' || string_agg(DISTINCT split_part(s, '=', 1), ', ') FROM pg_db_role_setting, unnest(setconfig) s WHERE setrole = r.oid),
    (SELECT 'not declared: its admin option on ' || string_agg(DISTINCT pg_get_userbyid(roleid), ', ') FROM pg_auth_members WHERE member = r.oid AND admin_option)))
FROM pg_authid r WHERE r.oid >= 16384 OR r.oid = 10 AND rolpassword IS NOT NULL ORDER BY rolname;
SQL
