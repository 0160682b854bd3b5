# Reads SHOW GRANTS. The verb get prints the grants for settle, and set the statements that make them as declared.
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

# add notes each of the privileges on an object, as the key "PRIVILEGE ON `database`.`table`".
function add(set, privileges, database, table, n, names) {
  for (n = split(toupper(privileges), names, / *, */); n > 0; n--) {
    if (names[n] == "ALL") names[n] = "ALL PRIVILEGES"
    if (names[n] != "USAGE") set[names[n] " ON " quote(database) "." quote(table)]
  }
}

match($0, /^GRANT [A-Z_, ]+ ON (\*|`([^`]|``)*`)\.(\*|`([^`]|``)*`) TO /) {
  at = index($0, " ON ")
  privileges = substr($0, 7, at - 7) ($0 ~ / WITH GRANT OPTION( |$)/ ? ", GRANT OPTION" : "")
  object = substr($0, at + 4, RLENGTH - at - 7)
  match(object, /^(\*|`([^`]|``)*`)\./)
  database = unquote(substr(object, 1, RLENGTH - 1))
  table = unquote(substr(object, RLENGTH + 1))
  add(have, privileges, database, table)
  sub(/^ALL PRIVILEGES/, "ALL", privileges)
  if (is_pattern(database, table)) database = from_like(database)
  if (privileges != "USAGE") shown = shown "grants=" tolower(privileges) " on " database "." table "\n"
}

END {
  for (i = split(ENVIRON["SETTLE_PROP_grants"], items, "\n"); i > 0; i--) {
    at = index(tolower(items[i]), " on ")
    object = substr(items[i], at + 4)
    match(object, /\.[^.]*$/)
    database = substr(object, 1, RSTART - 1)
    table = substr(object, RSTART + 1)
    add(want, substr(items[i], 1, at - 1), is_pattern(database, table) ? to_like(database) : database, table)
  }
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
  else printf "%s", grant revoke == "" ? "@same=grants\n" : "@differs=grants\ngrants=\n" shown
}
