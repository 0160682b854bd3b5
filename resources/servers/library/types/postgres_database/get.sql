-- The end of a refusal that a due role does not end.
\set final '\n@waits=edit of the manifest'

SELECT coalesce((SELECT format(E'ensure=present\nowner=%s\n@same=encoding\n@same=locale\n@object=%s port=%s',
    pg_get_userbyid(datdba), datname, current_setting('port'))
  FROM pg_database WHERE datname = :'name'), 'ensure=absent');
SELECT :'ensure' = 'absent' AS is_absent, :'grants' <> '' AS has_grants \gset

\if :is_absent
  SELECT format('@refuse=PostgreSQL needs the database %s', :'name') WHERE :'name' IN ('postgres', 'template0', 'template1');
  -- As DROP DATABASE does, give the sessions of a service that has just stopped five seconds to end.
  SET settle.database = :'name';
  DO $$ BEGIN
    FOR try IN 1..50 LOOP
      EXIT WHEN NOT EXISTS (SELECT FROM pg_stat_activity
        WHERE datname = current_setting('settle.database') AND datname <> 'postgres' AND backend_type = 'client backend');
      PERFORM pg_sleep(0.1), pg_stat_clear_snapshot();
    END LOOP;
  END $$;
  SELECT format(E'@refuse=the database is in use by %s: stop its clients first\n@waits=idle database %s', string_agg(DISTINCT usename, ', '), :'name')
  FROM pg_stat_activity WHERE datname = :'name' AND datname <> 'postgres' AND backend_type = 'client backend' HAVING count(*) > 0;
  \quit
\endif

SELECT unnest(ARRAY['extensions=', 'schemas=', 'grants=', 'reassign_from='])
UNION ALL
SELECT '@lasting=it changes a database' FROM pg_database WHERE datname = :'name'
UNION ALL
SELECT format('@refuse=encoding %s → %s: the encoding of a database cannot change; dump it and create it anew', pg_encoding_to_char(encoding), :'encoding') || :'final'
FROM pg_database WHERE datname = :'name' AND :'encoding' <> '' AND pg_char_to_encoding(:'encoding') <> encoding
UNION ALL
SELECT format('@refuse=locale %s → %s: the locale of a database cannot change; dump it and create it anew', datcollate, :'locale') || :'final'
FROM pg_database WHERE datname = :'name' AND :'locale' <> '' AND lower(replace(:'locale', '-', '')) <> lower(replace(datcollate, '-', ''))
UNION ALL
SELECT format('@refuse=PostgreSQL has no encoding %s', :'encoding') || :'final' WHERE :'encoding' <> '' AND pg_char_to_encoding(:'encoding') < 0
UNION ALL
SELECT format(E'@refuse=there is no role %s: declare it as a postgres_role\n@waits=postgres_role %1$s', :'owner')
WHERE :'owner' <> '' AND NOT EXISTS (SELECT FROM pg_authid WHERE rolname = :'owner')
UNION ALL
SELECT format(E'@refuse=there is no database %s to copy\n@waits=postgres_database %1$s', :'template')
WHERE :'template' <> '' AND NOT EXISTS (SELECT FROM pg_database WHERE datname IN (:'name', :'template'));

SELECT format(E'@refuse=the server has no extension %s: install its package\n@waits=extension %1$s', e)
FROM unnest(string_to_array(:'extensions', E'\n')) e WHERE NOT EXISTS (SELECT FROM pg_available_extensions WHERE name = e);

\if :has_grants
  \i grants.sql
  :with_grants
  SELECT format(:'unreadable', item) || :'final' FROM grants WHERE kind IS NULL
  UNION
  -- get-inside.sql judges the names in a database that has content.
  SELECT format(:'unreadable', item) || :'final' FROM grants
  WHERE (relation ~ :'syntax' OR schema ~ :'syntax' AND schema <> ALL (string_to_array(:'schemas', E'\n')))
    AND :'template' = '' AND NOT EXISTS (SELECT FROM pg_database WHERE datname = :'name')
  UNION
  SELECT format('@refuse=grant "%s": this resource is the database %s: write that name without quotes, or move the grant to the other database', item, :'name') || :'final'
  FROM objects WHERE kind = 'd' AND schema NOT IN ('', :'name')
  UNION
  SELECT format('@refuse=grant "%s": there is no privilege %s on such an object', item, word) || :'final'
  FROM grants WHERE kind IS NOT NULL AND privilege IS NULL
  UNION
  -- Each refusal needs a due role. The lists share one refusal, because a whole list may be the name of a due role.
  SELECT coalesce(min(format(:'unreadable', item)) FILTER (WHERE role ~ :'syntax'),
      format('@refuse=there is no role %s: declare it as a postgres_role', string_agg(DISTINCT role, ' or ')))
    || string_agg(DISTINCT concat_ws(E'\n@waits=postgres_role ', '', nullif(role, ''), nullif(roles, role)), '')
  FROM items WHERE role <> 'public' AND role IS DISTINCT FROM nullif(:'owner', '') AND NOT EXISTS (SELECT FROM pg_authid WHERE rolname = role)
  GROUP BY CASE WHEN role IN (SELECT roles FROM items) THEN role END
  UNION
  SELECT 'grants=' || item FROM objects, pg_database WHERE kind = 'd' AND datname = :'name' AND NOT EXISTS (
    SELECT role, privilege FROM grants WHERE grants.item = objects.item EXCEPT
    SELECT CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END, privilege_type FROM aclexplode(coalesce(datacl, acldefault('d', datdba))));
\endif
