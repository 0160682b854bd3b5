SELECT 'extensions=' || extname FROM pg_extension WHERE extname = ANY (string_to_array(:'extensions', E'\n'))
UNION ALL
SELECT 'schemas=' || nspname FROM pg_namespace WHERE nspname = ANY (string_to_array(:'schemas', E'\n'));

SELECT :'grants' <> '' AS has_grants, :'former' <> '' AS has_former \gset
\if :has_former
  SELECT 'reassign_from=' || former FROM unnest(string_to_array(:'former', E'\n')) former WHERE NOT EXISTS (
    SELECT FROM pg_shdepend JOIN pg_authid r ON r.oid = refobjid JOIN pg_database d ON d.oid = dbid
    WHERE rolname = former AND datname = :'name' AND deptype = 'o' AND classid <> 'pg_user_mapping'::regclass);
  SELECT format('@refuse=reassign_from: PostgreSQL does not give the objects of %s away', rolname)
  FROM pg_authid WHERE oid = 10 AND rolname = ANY (string_to_array(:'former', E'\n'));
\endif

\if :has_grants
  \i grants.sql
  -- Where a schema has no tables yet, only the default privileges show that a right on all of them is given.
  :with_needed
  SELECT 'grants=' || item FROM objects o WHERE kind <> 'd' AND NOT EXISTS (SELECT FROM needed WHERE item = o.item AND NOT is_held)
    AND (kind = 'n' OR relation IS NOT NULL OR EXISTS (SELECT FROM needed WHERE item = o.item AND object !~ '^SCHEMA') OR NOT EXISTS (
      SELECT role, privilege FROM grants WHERE item = o.item EXCEPT
      SELECT CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END, privilege_type
      FROM pg_default_acl JOIN pg_namespace n ON n.oid = defaclnamespace, aclexplode(defaclacl)
      WHERE nspname = schema AND lower(defaclobjtype::text) = kind))
  UNION
  SELECT CASE WHEN schema ~ :'syntax' THEN format(:'unreadable', item) ELSE format('@refuse=the database has no schema %s: add it to schemas', schema) END
    || E'\n@waits=schema ' || schema FROM grants
  WHERE kind <> 'd' AND schema <> ALL (string_to_array(:'schemas', E'\n')) AND NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = schema)
    AND NOT EXISTS (SELECT FROM unnest(string_to_array(:'extensions', E'\n')) e WHERE NOT EXISTS (SELECT FROM pg_extension WHERE extname = e))
  UNION
  -- A refusal would hold back the migration that creates the table.
  SELECT CASE WHEN relation ~ :'syntax' THEN format(:'unreadable', item) || E'\n@waits=table ' || relation
    ELSE format('@warning=there is no %s %s.%s yet: the first run after it exists gives the grant',
    CASE kind WHEN 's' THEN 'sequence' ELSE 'table' END, schema, relation) END FROM objects o
  WHERE relation IS NOT NULL AND NOT EXISTS (SELECT FROM needed WHERE item = o.item AND object !~ '^SCHEMA');
\endif
