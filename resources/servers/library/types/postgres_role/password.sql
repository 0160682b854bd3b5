-- Judges the declared password, which the setting named by :setting has in base64, by the stored verifier.
-- Where the server cannot, the last line is undecided=VERIFIER: it has sha256 since version 11, and normalize since 13, only with UTF8.
SELECT coalesce(convert_to(rolpassword, 'UTF8'), '') = password AS is_verifier, coalesce(rolpassword ~ '^SCRAM-', false) AS is_scram,
  coalesce(rolpassword = 'md5' || md5(password || convert_to(rolname, getdatabaseencoding())), false) AS is_md5,
  encode(password, 'hex') ~ '^([0-7].)*$' AS is_ascii, :prefers_perl OR current_setting('server_version_num')::int < 110000 AS leaves_to_perl,
  getdatabaseencoding() = 'UTF8' AND current_setting('server_version_num')::int >= 130000 AS normalizes
FROM pg_authid, decode(current_setting(:'setting'), 'base64') password WHERE rolname = :'name' \gset

\if :is_verifier
  \echo @same=password
\elif :is_md5
  -- A line of pg_hba.conf with scram-sha-256 turns an MD5 hash away.
  SELECT CASE WHEN scram
    THEN E'@differs=password\n@note=the password is stored as MD5, and pg_hba.conf asks for scram-sha-256'
    ELSE '@same=password' END
  FROM (
    SELECT bool_or(auth_method = 'scram-sha-256') AS scram
    FROM pg_hba_file_rules, unnest(user_name) u
    WHERE u IN ('all', :'name') OR EXISTS (SELECT FROM pg_authid WHERE '+' || rolname = u AND pg_has_role(:'name', oid, 'member'))) rules;
\elif :is_scram
  \if :leaves_to_perl
    SELECT 'undecided=' || rolpassword FROM pg_authid WHERE rolname = :'name';
    \quit
  \endif
  -- Clients normalize a password (SASLprep), unless it has a character that Unicode 3.2 lacks. So either form may be the stored one.
  \set normal password
  \if :normalizes
    SELECT $$convert_to(normalize(regexp_replace(regexp_replace(convert_from(password, 'UTF8'), '[\u1680\u200b]', ' ', 'g'),
      '[\u00ad\u034f\u1806\u180b-\u180d\u200c\u200d\u2060\ufe00-\ufe0f\ufeff]', '', 'g'), NFKC), 'UTF8')$$ AS normal \gset
  \endif
  -- ServerKey of RFC 5802. HMAC(key, text) is sha256(outer_pad || sha256(inner_pad || text)).
  WITH RECURSIVE stored AS (
    SELECT part[2]::int AS rounds, decode(part[3], 'base64') AS salt, decode(part[5], 'base64') AS server_key
    FROM pg_authid, regexp_split_to_array(rolpassword, '[$:]') part WHERE rolname = :'name'
  ), pads AS (
    SELECT ('x' || repeat('36', 64))::bit(512) AS inner_bits, ('x' || repeat('5c', 64))::bit(512) AS outer_bits
  ), keys AS (
    SELECT DISTINCT ('x' || encode(CASE WHEN length(form) > 64 THEN sha256(form) ELSE form END, 'hex'))::bit(512) AS key
    FROM decode(current_setting(:'setting'), 'base64') password, unnest(ARRAY[password, :normal]) form
  ), pbkdf2 (remaining, inner_pad, outer_pad, link, salted) AS (
    SELECT rounds, inner_pad, outer_pad, sha256(outer_pad || sha256(inner_pad || salt || int4send(1))), 0::bit(256)::"bit"
    FROM stored, pads, keys, substr(varbit_send(key # inner_bits), 5) inner_pad, substr(varbit_send(key # outer_bits), 5) outer_pad
    UNION ALL
    SELECT remaining - 1, inner_pad, outer_pad, sha256(outer_pad || sha256(inner_pad || link)), salted # ('x' || encode(link, 'hex'))::bit(256)
    FROM pbkdf2 WHERE remaining > 0
  )
  SELECT CASE WHEN bool_or(server_key = sha256(substr(varbit_send(salted::bit(512) # outer_bits), 5) ||
      sha256(substr(varbit_send(salted::bit(512) # inner_bits), 5) || 'Server Key'::bytea))) THEN '@same=password'
    WHEN :'is_ascii' OR :'normalizes' THEN '@differs=password'
    ELSE (SELECT 'undecided=' || rolpassword FROM pg_authid WHERE rolname = :'name') END
  FROM pbkdf2, stored, pads WHERE remaining = 0;
\else
  \echo @differs=password
\endif
