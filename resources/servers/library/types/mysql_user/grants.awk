# Reads SHOW GRANTS. The verb get prints the grants for settle, and set the statements that make them as declared.
# The verb list prints them as a manifest declares them.
# Roles, proxies, and grants on columns and routines are left alone.

function quote(name) {
  gsub(/`/, "``", name)
  return name == "*" ? name : "`" name "`"
}

function unquote(name) {
  if (name ~ /^`/) name = substr(name, 2, length(name) - 2)
  gsub(/``/, "`", name)
  return name
}

# The server reads the database of DATABASE.* as a pattern of LIKE, unless MySQL has partial_revokes.
function is_pattern(database, table) { return table == "*" && database != "*" && !is_literal }

function to_like(name, done, i, c) {
  for (i = 1; (c = substr(name, i, 1)) != ""; i++) done = done (c == "*" ? "%" : c == "?" ? "_" : index("_%\\", c) ? "\\" c : c)
  return done
}

function from_like(name, done, i, c) {
  for (i = 1; (c = substr(name, i, 1)) != ""; i++) done = done (c == "%" ? "*" : c == "_" ? "?" : c == "\\" ? substr(name, ++i, 1) : c)
  return done
}

# spell returns a name of the server as a declaration has it: in backquotes, unless it is a plain word.
function spell(name, is_like, plain) {
  plain = is_like ? from_like(name) : name
  return plain ~ /^[A-Za-z0-9_-]+$/ ? plain : quote(name)
}

# mask returns a text of the same length, with x for each character of a name in backquotes.
function mask(text, done, name) {
  while (match(text, /`[^`]*`/)) {
    name = substr(text, RSTART, RLENGTH)
    gsub(/./, "x", name)
    done = done substr(text, 1, RSTART - 1) name
    text = substr(text, RSTART + RLENGTH)
  }
  return done text
}

# add notes each of the privileges on an object, as the key "PRIVILEGE ON `database`.`table`".
function add(set, privileges, database, table, n, names) {
  gsub(/ +/, " ", privileges)
  for (n = split(toupper(privileges), names, / *, */); n > 0; n--) {
    if (names[n] in synonyms) names[n] = synonyms[names[n]]
    if (names[n] != "USAGE" && names[n] != "") set[names[n] " ON " quote(database) "." quote(table)]
  }
}

# lists_all reports whether the declaration names each privilege that the server sums up as ALL on an object.
function lists_all(object, list, n, names) {
  if (object == "*.*") return 0
  list = "SELECT,INSERT,UPDATE,DELETE,CREATE,DROP,REFERENCES,INDEX,ALTER,CREATE VIEW,SHOW VIEW,TRIGGER" (is_mariadb ? ",DELETE HISTORY" : "")
  if (object ~ /\.\*$/) list = list ",CREATE TEMPORARY TABLES,LOCK TABLES,EXECUTE,CREATE ROUTINE,ALTER ROUTINE,EVENT"
  for (n = split(list, names, ","); n > 0; n--) if (!((names[n] " ON " object) in want)) return 0
  return 1
}

# declare adds an item of the property to want.
function declare(item, at, privileges, object, database, table) {
  at = index(tolower(item), " on ")
  privileges = substr(item, 1, at - 1)
  object = substr(item, at + 4)
  if (match(tolower(object), / +with +grant +option$/)) {
    privileges = privileges ", grant option"
    object = substr(object, 1, RSTART - 1)
  }
  match(object ~ /`$/ ? mask(object) : object, /\.[^.]*$/)
  database = substr(object, 1, RSTART - 1)
  table = substr(object, RSTART + 1)
  if (database ~ /^( |$)|^["'].*["']$/ || table ~ /^\*.|^["'].*["']$|^`.*[^`]$|[ ;]$| (to|TO) .*@/ || database == "*" && table != "*" ||
      tolower(database) ~ /^(table|function|procedure) / && table != "*")
    said = said "@refuse=grant \"" item "\": write PRIVILEGES on DATABASE.TABLE or on DATABASE.*, with no more than \"with grant option\" after it\n@waits=edit of the manifest\n"
  if (database ~ /^`.+`$/) database = unquote(database)
  else if (is_pattern(database, table)) {
    if (database ~ /%|\\_/) said = said "@note=in the grant \"" item "\", % and \\ stand for themselves: write * for any characters, or put the name in backquotes\n"
    database = to_like(database)
  }
  add(want, privileges, database, table ~ /^`.+`$/ ? unquote(table) : table)
}

BEGIN {
  synonyms["ALL"] = "ALL PRIVILEGES"
  if (is_mariadb) {
    synonyms["BINLOG MONITOR"] = "REPLICATION CLIENT"
    synonyms["REPLICA MONITOR"] = "SLAVE MONITOR"
    synonyms["REPLICATION REPLICA"] = "REPLICATION SLAVE"
    synonyms["READ ONLY ADMIN"] = "READ_ONLY ADMIN"
  }
}

mask($0) ~ /^GRANT [A-Z_, ()x]+ ON [*x]+\.[*x]+ TO / {
  masked = mask($0)
  match(masked, / ON [*x]+\.[*x]+ TO /)
  privileges = substr(masked, 7, RSTART - 7) (masked ~ / WITH GRANT OPTION( |$)/ ? ", GRANT OPTION" : "")
  dot = index(masked, ".")
  database = unquote(substr($0, RSTART + 4, dot - RSTART - 4))
  table = unquote(substr($0, dot + 1, RSTART + RLENGTH - dot - 5))
  gsub(/[A-Z][A-Z ]* \([^)]*\)(, )?/, "", privileges) # those on columns
  sub(/^, |, $/, "", privileges)
  add(have, privileges, database, table)
  sub(/^ALL PRIVILEGES/, "ALL", privileges)
  if (verb == "list" && privileges !~ /^(USAGE)?$/) print tolower(privileges) " on " spell(database, is_pattern(database, table)) "." spell(table, 0)
  if (is_pattern(database, table)) database = from_like(database)
  if (privileges !~ /^(USAGE)?$/) shown = shown "grants=" tolower(privileges) " on " database "." table "\n"
}

END {
  if (verb == "list") exit
  for (i = split(ENVIRON["SETTLE_PROP_grants"], items, "\n"); i > 0; i--) declare(items[i])
  for (key in have) if (key ~ /^ALL PRIVILEGES/ && lists_all(substr(key, 19))) want[key]
  for (key in have) if (!(key in want)) revoke = revoke "REVOKE " key " FROM " ENVIRON["ACCOUNT"] ";\n"
  for (key in want) {
    all = key
    sub(/^[^`*]* ON /, "ALL PRIVILEGES ON ", all)
    if (all != key && all in want && key !~ /^GRANT OPTION/) continue
    if (!(key in have)) grant = grant "GRANT " key " TO " ENVIRON["ACCOUNT"] ";\n"
    else if (revoke) again = again "GRANT " key " TO " ENVIRON["ACCOUNT"] ";\n"
  }
  # A wrong grant fails before anything is revoked. Revoking ALL takes the declared privileges too.
  if (verb == "set") printf "%s", grant (revoke ? revoke grant again : "")
  else printf "%s", said (grant revoke == "" ? "@same=grants\n" : "@differs=grants\ngrants=\n" shown)
}
