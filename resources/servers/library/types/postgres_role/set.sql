SELECT format('CREATE ROLE %I', :'name') WHERE NOT EXISTS (SELECT FROM pg_authid WHERE rolname = :'name') \gexec
SELECT format('GRANT %I TO %I', g, :'name') FROM unnest(string_to_array(:'groups', E'\n')) g \gexec
SELECT format('REVOKE %I FROM %I', rolname, :'name') FROM pg_authid WHERE rolname = ANY (string_to_array(:'strangers' || E'\n' || :'dropped', E'\n')) \gexec
ALTER ROLE :"name" :options;

-- The server takes a verifier as it is, hashes any other string as its clients do, and removes an empty password.
\if :sets_password
SET password_encryption = 'scram-sha-256';
SET settle.role = :'name';
DO $$ BEGIN
  EXECUTE format('ALTER ROLE %I PASSWORD %L', current_setting('settle.role'),
    convert_from(decode(current_setting('settle.password'), 'base64'), getdatabaseencoding()));
END $$;
\endif
