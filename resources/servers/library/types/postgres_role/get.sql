SELECT coalesce((
  SELECT concat_ws(E'\n', 'ensure=present', '@object=' || rolname || ' port=' || current_setting('port'),
    'login=' || rolcanlogin, 'superuser=' || rolsuper, 'createdb=' || rolcreatedb,
    'createrole=' || rolcreaterole, 'replication=' || rolreplication, 'inherit=' || rolinherit, 'bypassrls=' || rolbypassrls,
    'connection_limit=' || rolconnlimit, 'member_of=',
    (SELECT string_agg('member_of=' || g.rolname, E'\n') FROM pg_auth_members m JOIN pg_authid g ON g.oid = m.roleid
      WHERE m.member = r.oid AND g.rolname = ANY (string_to_array(:'groups', E'\n'))))
  FROM pg_authid r WHERE rolname = :'name'), 'ensure=absent');

SELECT :'ensure' = 'absent' AS is_absent, :has_password AND count(*) > 0 AS compares_password FROM pg_authid WHERE rolname = :'name' \gset
\if :is_absent
  SELECT '@former=password=' || coalesce(rolpassword, '') FROM pg_authid WHERE rolname = :'name';
  SELECT '@former=member_of=' || pg_get_userbyid(roleid) FROM pg_auth_members WHERE pg_get_userbyid(member) = :'name';
  SELECT '@lasting=its members, settings or expiry go with it' FROM pg_authid r WHERE rolname = :'name' AND (rolvaliduntil IS NOT NULL
    OR EXISTS (SELECT FROM pg_auth_members WHERE roleid = r.oid OR member = r.oid AND admin_option)
    OR EXISTS (SELECT FROM pg_db_role_setting WHERE setrole = r.oid));
  -- DROP OWNED would also drop the role's tables, so it is advised only if the role owns nothing.
  SELECT format(CASE WHEN bool_or(deptype = 'o' AND classid <> 'pg_default_acl'::regclass)
    THEN '@refuse=it still owns objects in %s: reassign them, for example with owner and reassign_from of postgres_database'
    ELSE '@refuse=it still has grants in %s: delete them from the manifest, and run this in each of those databases: DROP OWNED BY %I' END,
    string_agg(DISTINCT coalesce(d.datname, 'the server'), ', '), :'name')
  FROM pg_shdepend s JOIN pg_authid r ON r.oid = s.refobjid AND r.rolname = :'name'
    LEFT JOIN pg_database d ON d.oid IN (s.dbid, s.objid) HAVING count(*) > 0;
  \quit
\endif

SELECT format(E'@refuse=there is no role %s: declare it as a postgres_role\n@waits=postgres_role %1$s', g)
FROM unnest(string_to_array(:'groups', E'\n')) g WHERE NOT EXISTS (SELECT FROM pg_authid WHERE rolname = g);

-- member_of only adds, so an undo gets the groups to leave as strangers.
SELECT CASE WHEN m.member IS NULL THEN '@former=strangers=' || g WHEN is_stranger THEN '@drift=it is a member of ' || g END
FROM (SELECT unnest(string_to_array(:'groups', E'\n')), false UNION SELECT unnest(string_to_array(:'strangers', E'\n')), true) listed (g, is_stranger)
  LEFT JOIN pg_auth_members m ON pg_get_userbyid(roleid) = g AND pg_get_userbyid(member) = :'name' ORDER BY g;

SELECT format(E'@drift=it is a member of %s\n@former=member_of=%1$s', pg_get_userbyid(roleid)) FROM pg_auth_members
WHERE pg_get_userbyid(member) = :'name' AND pg_get_userbyid(roleid) = ANY (string_to_array(:'dropped', E'\n')) ORDER BY 1;

\if :compares_password
  SELECT '@former=password=' || coalesce(rolpassword, '') FROM pg_authid WHERE rolname = :'name';
  \i password.sql
\endif
