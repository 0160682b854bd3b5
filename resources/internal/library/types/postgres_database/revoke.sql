-- Sets with_revoked to the start of a query. "revoked" has a statement for each right that the database has, that an item of
-- :dropped gives, and that no other item of :grants gives. An owner keeps its rights, and public keeps the rights that it has in a new database.
-- A right on tables or sequences includes the usage of their schema. "unused" has a statement for such a usage once the role, its
-- members and its groups have no other object or right in the schema, which may have been given by hand.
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
), unused AS (
  SELECT string_agg(DISTINCT item, ', ') AS items, format('REVOKE USAGE ON %%s FROM %%I', object, role) AS statement
  FROM held h JOIN given g USING (role, schema)
  WHERE (h.kind, h.privilege) = ('n', 'USAGE') AND (g.kind <> 'n' OR NOT is_dropped) AND NOT EXISTS (
    SELECT FROM pg_shdepend JOIN pg_database d ON d.oid = dbid JOIN pg_authid r ON r.oid = refobjid
    WHERE datname = current_database() AND r.oid <> owner AND NOT rolsuper
      AND CASE role WHEN 'public' THEN true ELSE pg_has_role(role, r.oid, 'member') OR pg_has_role(r.oid, role, 'member') END
      AND (pg_identify_object(classid, objid, objsubid)).schema = quote_ident(h.schema))
  GROUP BY statement HAVING bool_and(is_dropped)
)$$, :'dropped') AS with_revoked \gset

\if :revokes
  BEGIN;
  :with_revoked SELECT statement FROM revoked \gexec
  :with_revoked SELECT statement FROM unused \gexec
  COMMIT;
\else
  :with_revoked SELECT '@drift=revoke ' || items FROM revoked UNION SELECT '@drift=revoke ' || items FROM unused ORDER BY 1;
\endif
