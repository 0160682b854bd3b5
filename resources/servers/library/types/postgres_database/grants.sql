-- Sets two variables to the start of a query. "grants" has a row for each role and privilege of each item of the property;
-- its kind is NULL if the item is none that this type knows. "needed" has a row for each privilege on each object in the database.
SELECT format($$
WITH items AS (
  SELECT item, lower(part[1]) AS privileges, part[2] AS object, part[3] AS roles,
    CASE WHEN lower(named) = 'public' AND NOT EXISTS (SELECT FROM pg_authid WHERE rolname = named) THEN 'public' ELSE named END AS role
  FROM unnest(string_to_array(%L, E'\n')) item, regexp_match(item, '^([a-z]+?(?:, *[a-z]+)*)(?: privileges)?(?: on (.+?))? to (.*)$', 'i') part,
    -- The name of a role may have a comma.
    unnest(CASE WHEN part[3] = %L OR EXISTS (SELECT FROM pg_authid WHERE rolname = part[3]) THEN ARRAY[part[3]] ELSE regexp_split_to_array(part[3], ' *, *') END) named
), objects AS (
  SELECT items.*, kind, part[1] AS schema, part[2] AS relation FROM items LEFT JOIN LATERAL (
    SELECT kind, part FROM (VALUES ('d', '^$'), ('d', '^database (.+)$'), ('n', '^schema (.+)$'), ('r', '^all tables in schema (.+)$'),
      ('s', '^all sequences in schema (.+)$'), ('r', '^table ([^.]+)\.(.+)$'), ('s', '^sequence ([^.]+)\.(.+)$')) forms (kind, pattern),
      regexp_match(coalesce(object, ''), pattern, 'i') part WHERE part IS NOT NULL) parsed ON true
), grants AS (
  SELECT item, role, kind, CASE WHEN kind <> 'd' THEN schema END AS schema, relation, word, privilege_type AS privilege
  FROM objects CROSS JOIN regexp_split_to_table(privileges, ', *') word
    LEFT JOIN LATERAL aclexplode(acldefault(kind::"char", 10)) known
    ON grantee = 10 AND (word IN ('all', lower(privilege_type)) OR (word, privilege_type) = ('temp', 'TEMPORARY'))
)$$, :'grants', :'owner') AS with_grants \gset

SELECT :'with_grants' || $$, needed AS (
  SELECT item, role, CASE kind WHEN 'n' THEN privilege ELSE 'USAGE' END AS privilege, format('SCHEMA %I', schema) AS object,
    has_schema_privilege(role, n.oid, CASE kind WHEN 'n' THEN privilege ELSE 'USAGE' END) IS TRUE AS is_held
  FROM grants LEFT JOIN pg_namespace n ON nspname = schema WHERE kind <> 'd'
  UNION
  SELECT item, role, privilege, format('%s %I.%I', CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, schema, relname),
    CASE WHEN kind = 's' AND relkind = 'S' THEN has_sequence_privilege(role, c.oid, privilege) WHEN kind = 'r' THEN has_table_privilege(role, c.oid, privilege) END
  FROM grants JOIN pg_namespace n ON nspname = schema JOIN pg_class c ON relnamespace = n.oid AND relname = coalesce(relation, relname)
  WHERE kind = 'r' AND relkind IN ('r', 'p', 'v', 'm', 'f') OR kind = 's' AND relkind = 'S'
)$$ AS with_needed \gset

-- Names are taken as they are. A name that does not exist and matches "syntax" is SQL that this type does not read.
\set syntax '(?i)^$|[",;]| with grant option| granted by '
\set unreadable '@refuse=grant "%s": write PRIVILEGES [on OBJECT] to ROLES, without GRANT, quotes, options or a semicolon. OBJECT is a single database NAME, schema NAME, table SCHEMA.NAME, sequence SCHEMA.NAME, all tables in schema NAME or all sequences in schema NAME'
