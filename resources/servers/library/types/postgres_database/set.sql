SELECT concat_ws(' ', format('CREATE DATABASE %I', :'name'), 'OWNER ' || quote_ident(nullif(:'owner', '')),
  'ENCODING ' || quote_literal(nullif(:'encoding', '')),
  'LC_COLLATE ' || quote_literal(nullif(:'locale', '')), 'LC_CTYPE ' || quote_literal(nullif(:'locale', '')),
  'TEMPLATE ' || quote_ident(coalesce(nullif(:'template', ''), CASE WHEN :'encoding' || :'locale' <> '' THEN 'template0' END)))
WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'name') \gexec
SELECT format('ALTER DATABASE %I OWNER TO %I', :'name', :'owner') WHERE :'owner' <> '' \gexec

\i grants.sql
:with_grants SELECT format('GRANT %s ON DATABASE %I TO %I', privilege, :'name', role) FROM grants WHERE kind = 'd' \gexec
