# Prints what the table and the kernel have for the resource, one value in each line.
# Needs table.awk. TARGET is the mount point without symbolic links.
FILENAME != "/proc/self/mountinfo" {
  if (is_own()) { entries++; source = unescape($1); fstype = $3; options = $4 == "" ? "defaults" : unescape($4); pass = $6 + 0 }
  next
}

{
  path = unescape($5)
  listed[$1]
  if (path == ENVIRON["TARGET"]) is_listed = 1
  if (is_below(path, ENVIRON["TARGET"])) covered = path
  if (path != ENVIRON["TARGET"] && !is_below(ENVIRON["TARGET"], path)) next
  parent[$1] = $2; place[$1] = path; text[$1] = $0
}

# find_next returns the mount that a lookup of the target enters after the mount "from".
function find_next(from,   id, found) {
  for (id in place) {
    if (from == "" ? parent[id] in listed && parent[id] != id : parent[id] != from || id == from) continue
    if (found == "" || length(place[id]) < length(place[found])) found = id
  }
  return found
}

END {
  print entries + 0; print source; print fstype; print options; print pass
  # The kernel also lists a mount that a later one has covered, so follow the path as it does.
  while ((id = find_next(top)) != "") top = id
  print (place[top] == ENVIRON["TARGET"] ? "mounted" : is_listed ? "hidden" : "unmounted")
  print covered
  # The source may be empty, so only single blanks separate.
  count = split(text[top], field, "[ ]")
  print field[count - 2]; print unescape(field[count - 1]); print unescape(field[4]); print field[6]; print field[count]
}
