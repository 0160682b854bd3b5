# Prints the table with LINE in the place of the resource's entries. An empty LINE removes them.
# Of several entries, LINE replaces the last. The others become comments, because systemd would use the first.
# Needs table.awk.
BEGIN { point = ENVIRON["SETTLE_PROP_name"] }

is_own() {
  if (at && ENVIRON["LINE"] != "") lines[++count] = "# " previous
  if (!at) at = count + 1
  previous = $0
  next
}

{
  lines[++count] = $0
  name = entry_name()
  if (name == "" || name == "/" || point == "/") next
  if (is_below(point, name) || is_below(ENVIRON["SETTLE_PROP_source"], name)) last_needed = count
  else if (!first_user && (is_below(name, point) || is_below(unescape($1), point))) first_user = count
}

END {
  # mount -a goes from top to bottom, so an entry stands before those that lie on it.
  if (!at) at = count + 1
  if (first_user && first_user < at) at = first_user
  if (last_needed >= at) at = last_needed + 1
  for (i = 1; i <= count + 1; i++) {
    if (i == at && ENVIRON["LINE"] != "") print ENVIRON["LINE"]
    if (i <= count) print lines[i]
  }
}
