SELECT coalesce((
  SELECT concat_ws(E'\n', 'ensure=present', 'login=' || rolcanlogin, 'superuser=' || rolsuper, 'createdb=' || rolcreatedb,
    'createrole=' || rolcreaterole, 'replication=' || rolreplication, 'inherit=' || rolinherit, 'bypassrls=' || rolbypassrls,
    'connection_limit=' || rolconnlimit, 'member_of=',
    (SELECT string_agg('member_of=' || g.rolname, E'\n') FROM pg_auth_members m JOIN pg_authid g ON g.oid = m.roleid
      WHERE m.member = r.oid AND g.rolname = ANY (string_to_array(:'groups', E'\n'))))
  FROM pg_authid r WHERE rolname = :'name'), 'ensure=absent');

SELECT :'ensure' = 'absent' AS is_absent, :has_password AND count(*) > 0 AS compares_password FROM pg_authid WHERE rolname = :'name' \gset
\if :is_absent
  SELECT '@refuse=it still owns objects or has grants in ' || string_agg(DISTINCT coalesce(d.datname, 'the server'), ', ')
  FROM pg_shdepend s JOIN pg_authid r ON r.oid = s.refobjid AND r.rolname = :'name'
    LEFT JOIN pg_database d ON d.oid IN (s.dbid, s.objid) HAVING count(*) > 0;
  \quit
\endif

SELECT format(E'@refuse=there is no role %s: declare it as a postgres_role\n@waits=postgres_role %1$s', g)
FROM unnest(string_to_array(:'groups', E'\n')) g WHERE NOT EXISTS (SELECT FROM pg_authid WHERE rolname = g);

\if :compares_password
  \i password.sql
\endif
