-- Describes the database of the connection. What an extension has made comes back with it.
WITH db AS (
  SELECT oid AS id, * FROM pg_database WHERE datname = current_database()
), schemas AS (
  SELECT n.oid AS id, * FROM pg_namespace n WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = n.tableoid AND objid = n.oid AND deptype = 'e')
), relations AS (
  SELECT c.oid AS id, relnamespace, relname, relowner, relacl, CASE relkind WHEN 'S' THEN 's' ELSE 'r' END AS kind,
    EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e') AS is_shipped
  FROM pg_class c WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relnamespace IN (SELECT id FROM schemas)
), held AS ( -- without a relname: on those that are created later
  SELECT relnamespace, kind, relname, grantee, privilege_type FROM relations, aclexplode(relacl) WHERE grantee <> relowner AND NOT is_shipped
  UNION
  SELECT defaclnamespace, lower(defaclobjtype::text), NULL, grantee, privilege_type FROM pg_default_acl, aclexplode(defaclacl) WHERE grantee <> defaclrole
), spread AS (
  SELECT relnamespace, kind, grantee, privilege_type, (count(relname) <> 1 OR count(*) > 1 OR kind = 's') AND NOT EXISTS (
    SELECT FROM relations r WHERE (r.relnamespace, r.kind) = (h.relnamespace, h.kind) AND relowner <> h.grantee
      AND NOT EXISTS (SELECT FROM aclexplode(relacl) a WHERE a.grantee IN (0, h.grantee) AND a.privilege_type = h.privilege_type)) AS is_on_all
  FROM held h GROUP BY 1, 2, 3, 4
), rights AS ( -- without an object: one that the type cannot declare
  SELECT 'd' AS kind, '' AS object, grantee, privilege_type FROM db, aclexplode(datacl) WHERE grantee <> datdba AND (grantee <> 0 OR privilege_type = 'CREATE')
  UNION
  SELECT 'n', ' on schema ' || nspname, grantee, privilege_type FROM db, schemas, aclexplode(coalesce(nspacl, acldefault('n', nspowner)))
  WHERE NOT (grantee = nspowner AND (grantee = datdba OR grantee < 16384))
    AND NOT (grantee = 0 AND nspname = 'public' AND (privilege_type = 'USAGE' OR current_setting('server_version_num')::int < 150000))
  UNION
  SELECT kind, CASE
    WHEN kind NOT IN ('r', 's') OR NOT has_schema_privilege(CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END, id, 'usage') THEN NULL
    WHEN is_on_all THEN ' on all ' || CASE kind WHEN 'r' THEN 'tables' ELSE 'sequences' END || ' in schema ' || nspname
    ELSE CASE kind WHEN 'r' THEN ' on table ' ELSE ' on sequence ' END || nspname || '.' || relname END, grantee, privilege_type
  FROM held JOIN spread USING (relnamespace, kind, grantee, privilege_type) LEFT JOIN schemas ON id = relnamespace
  UNION
  SELECT 'r', NULL, grantee, privilege_type FROM relations JOIN pg_attribute ON attrelid = id, aclexplode(attacl) WHERE NOT is_shipped
  UNION
  SELECT 'f', NULL, grantee, privilege_type FROM pg_proc, aclexplode(proacl) WHERE grantee >= 16384 AND grantee <> proowner
), grants AS (
  SELECT object, CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END AS role, CASE
    WHEN object IS NULL THEN NULL
    WHEN count(*) = (SELECT count(*) FROM aclexplode(acldefault(kind::"char", 10)) a WHERE a.grantee = 10) THEN 'all'
    ELSE lower(string_agg(privilege_type, ', ' ORDER BY privilege_type)) END AS privileges
  FROM rights GROUP BY kind, object, grantee
)
SELECT jsonb_build_object('name', db.datname, 'data', true, 'packages', :'package', 'aliases', db.datname || ' port=' || current_setting('port'),
  'properties', jsonb_build_object(
    'owner', pg_get_userbyid(nullif(db.datdba, 10)),
    'encoding', pg_encoding_to_char(nullif(db.encoding, usual.encoding)),
    'locale', CASE WHEN (db.datcollate, db.encoding) <> (usual.datcollate, usual.encoding) THEN db.datcollate END,
    'extensions', (SELECT jsonb_agg(extname ORDER BY extname) FROM pg_extension WHERE extname <> 'plpgsql'),
    'schemas', (SELECT jsonb_agg(nspname ORDER BY nspname) FROM schemas WHERE nspname <> 'public'),
    'grants', (SELECT jsonb_agg(privileges || object || ' to ' || role ORDER BY role, object) FROM grants WHERE object IS NOT NULL)),
  'notes', concat_ws(E'\n',
    (SELECT 'not declared: some rights of ' || string_agg(DISTINCT role, ', ') FROM grants WHERE object IS NULL),
    (SELECT 'not declared: the owner of the schema ' || string_agg(nspname, ', ' ORDER BY nspname) FROM schemas WHERE nspowner <> db.datdba AND nspowner >= 16384),
    (SELECT 'not declared: its settings ' || string_agg(split_part(s, '=', 1), ', ') FROM pg_db_role_setting, unnest(setconfig) s WHERE (setdatabase, setrole) = (db.id, 0)),
    CASE WHEN NOT has_database_privilege('public', db.id, 'connect') THEN 'connect is revoked from public, but every role may connect to a new database' END))
FROM db LEFT JOIN pg_database usual ON usual.datname = 'template0';
