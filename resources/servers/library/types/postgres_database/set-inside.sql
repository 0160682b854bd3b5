SELECT format('CREATE SCHEMA %I AUTHORIZATION %I', s, pg_get_userbyid(datdba)) FROM unnest(string_to_array(:'schemas', E'\n')) s, pg_database
WHERE datname = :'name' AND NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = s) \gexec

-- REASSIGN OWNED also takes the other databases and the tablespaces of a role. A role that no other transaction sees holds them meanwhile.
SELECT count(*) > 0 AS reassigns, string_agg(quote_ident(rolname), ', ') AS roles, 'settle_' || pg_backend_pid() AS keeper
FROM pg_authid WHERE rolname = ANY (string_to_array(:'former', E'\n')) \gset
\if :reassigns
  BEGIN;
  CREATE ROLE :"keeper";
  WITH shared AS (
    SELECT format('ALTER %s %I OWNER TO ', kind, name) AS statement, pg_get_userbyid(owner) AS owner
    FROM (SELECT 'DATABASE', datname, datdba FROM pg_database UNION SELECT 'TABLESPACE', spcname, spcowner FROM pg_tablespace) objects (kind, name, owner)
    WHERE pg_get_userbyid(owner) = ANY (string_to_array(:'former', E'\n')))
  SELECT string_agg(statement || quote_ident(:'keeper'), '; '), format('REASSIGN OWNED BY %s TO %I', :'roles', :'owner'),
    string_agg(statement || quote_ident(owner), '; ') FROM shared \gexec
  DROP ROLE :"keeper";
  -- Default privileges stay with their role, and would keep it from being removed. The owner takes them over.
  SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %I %s GRANT %s ON %s TO %I', :'owner', place, privilege_type, kind, role),
    format('ALTER DEFAULT PRIVILEGES FOR ROLE %I %s REVOKE %s ON %s FROM %I', pg_get_userbyid(defaclrole), place, privilege_type, kind, role)
  FROM pg_default_acl JOIN pg_namespace n ON n.oid = defaclnamespace, format('IN SCHEMA %I', nspname) place, aclexplode(defaclacl),
    LATERAL (SELECT CASE defaclobjtype WHEN 'r' THEN 'TABLES' WHEN 'S' THEN 'SEQUENCES' WHEN 'f' THEN 'FUNCTIONS' ELSE 'TYPES' END,
      CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END) words (kind, role)
  WHERE pg_get_userbyid(defaclrole) = ANY (string_to_array(:'former', E'\n')) \gexec
  COMMIT;
\endif

\i grants.sql
:with_needed SELECT DISTINCT format('GRANT %s ON %s TO %I', privilege, object, role) FROM needed WHERE NOT is_held \gexec

-- Default privileges hold for the tables of one role, so each role that may create tables in the schema gets them.
:with_grants
SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %I IN SCHEMA %I GRANT %s ON %s TO %I', rolname, schema,
  string_agg(DISTINCT privilege, ', '), CASE kind WHEN 'r' THEN 'TABLES' ELSE 'SEQUENCES' END, role)
FROM grants JOIN pg_namespace n ON nspname = schema JOIN pg_authid r ON has_schema_privilege(r.oid, n.oid, 'create')
WHERE kind IN ('r', 's') AND relation IS NULL AND rolname !~ '^pg_' AND rolname <> ALL (string_to_array(:'former', E'\n'))
  AND (r.oid IN (10, nspowner) OR r.oid IN (SELECT grantee FROM aclexplode(nspacl)) OR r.oid = (SELECT datdba FROM pg_database WHERE datname = :'name'))
GROUP BY rolname, schema, kind, role \gexec
