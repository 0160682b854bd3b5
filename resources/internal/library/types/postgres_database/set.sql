SELECT concat_ws(' ', format('CREATE DATABASE %I', :'name'), 'OWNER ' || quote_ident(nullif(:'owner', '')),
  'ENCODING ' || quote_literal(nullif(:'encoding', '')),
  'LC_COLLATE ' || quote_literal(nullif(:'locale', '')), 'LC_CTYPE ' || quote_literal(nullif(:'locale', '')),
  'TEMPLATE ' || quote_ident(coalesce(nullif(:'template', ''), CASE WHEN :'encoding' || :'locale' <> '' THEN 'template0' END)))
WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'name') \gexec
SELECT format('ALTER DATABASE %I OWNER TO %I', :'name', :'owner') WHERE :'owner' <> '' \gexec

\i grants.sql
:with_grants SELECT format('GRANT %s ON DATABASE %I TO %I', privilege, :'name', role) FROM grants WHERE kind = 'd' \gexec

:with_grants
SELECT DISTINCT format('@note="%s" is about the database itself: to create tables, %s also needs "create on schema public to %2$s"', item, role)
FROM grants g WHERE kind = 'd' AND word = 'all' AND role <> :'owner' AND current_setting('server_version_num')::int >= 150000
  AND NOT EXISTS (SELECT FROM grants WHERE role = g.role AND kind = 'n');
