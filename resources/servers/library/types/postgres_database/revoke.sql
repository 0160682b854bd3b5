-- Sets with_revoked to the start of a query. "revoked" has a statement for each right that the database has, that an item of
-- :dropped gives, and that no other item of :grants gives. An owner keeps its rights, and public keeps the rights that it has in a new database.
\i grants.sql
SELECT :'with_grants' || format($$, objects_with_rights (kind, schema, relation, object, owner, rights) AS (
  SELECT 'd', NULL::text, NULL::text, 'DATABASE ' || quote_ident(datname), datdba, datacl FROM pg_database WHERE datname = current_database()
  UNION ALL
  SELECT 'n', nspname, NULL, 'SCHEMA ' || quote_ident(nspname), nspowner, nspacl FROM pg_namespace
  UNION ALL
  SELECT CASE relkind WHEN 'S' THEN 's' ELSE 'r' END, nspname, relname, 'TABLE ' || c.oid::regclass, relowner, relacl
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  UNION ALL -- default privileges
  SELECT lower(defaclobjtype::text), nspname, NULL, NULL, defaclrole, defaclacl FROM pg_default_acl JOIN pg_namespace n ON n.oid = defaclnamespace
), held AS (
  SELECT o.*, privilege_type AS privilege, CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END AS role
  FROM objects_with_rights o, aclexplode(rights)
  WHERE grantor = owner AND (grantee <> owner OR object IS NULL)
    AND NOT (grantee = 0 AND (privilege_type IN ('CONNECT', 'TEMPORARY') OR (object, privilege_type) = ('SCHEMA public', 'USAGE')) IS TRUE)
), given AS (
  SELECT item, role, kind, schema, relation, privilege, item = ANY (string_to_array(%L, E'\n')) AS is_dropped FROM grants
), revoked AS (
  SELECT string_agg(DISTINCT item, ', ') AS items, CASE WHEN object IS NOT NULL
    THEN format('REVOKE %%s ON %%s FROM %%I', h.privilege, object, role)
    ELSE format('ALTER DEFAULT PRIVILEGES FOR ROLE %%I IN SCHEMA %%I REVOKE %%s ON %%s FROM %%I',
      pg_get_userbyid(owner), h.schema, h.privilege, CASE h.kind WHEN 'r' THEN 'TABLES' ELSE 'SEQUENCES' END, role) END AS statement
  FROM held h JOIN given g USING (role)
  WHERE g.schema IS NOT DISTINCT FROM h.schema AND (
    (g.kind, g.privilege) = (h.kind, h.privilege) AND (g.relation IS NULL OR g.relation = h.relation)
    OR (h.kind, h.privilege) = ('n', 'USAGE') AND NOT is_dropped) -- a right in a schema includes its usage
  GROUP BY statement HAVING bool_and(is_dropped)
)$$, :'dropped') AS with_revoked \gset

\if :revokes
  BEGIN;
  :with_revoked SELECT statement FROM revoked \gexec
  COMMIT;
\else
  :with_revoked SELECT DISTINCT '@drift=revoke ' || items FROM revoked ORDER BY 1;
\endif
