# The lines of known_hosts, for key-file.awk: a marker, the hosts, the type, the key and a comment.

BEGIN {
  host = tolower(ENVIRON["SETTLE_PROP_host"]); scope = ENVIRON["PLACE"] " " host
  new_hash = ENVIRON["NEW_HASH"]
  if (new_hash != "") hashes[new_hash]
  while ((getline <"hashed") > 0) if ($1 != "#") hashes[$1 ~ /^@/ ? $2 : $1]
}

# cut sets marker, hosts, type, and tail to the line from the type on. A declared key may lack the hosts.
function cut(line, words) {
  tail = trim(line); marker = hosts = ""
  if (tail ~ /^@/) marker = shift() " "
  if (tail !~ /^[^ \t]+[ \t]+AAAA/) hosts = shift()
  split(tail, words, " ")
  type = words[1]; key = marker words[2]
}

function shift(word) {
  word = tail
  sub(/[ \t].*/, "", word); sub(/^[^ \t]+[ \t]*/, "", tail)
  return word
}

# A pattern that only matches the host is another object.
function parse(line, names, count, i, name) {
  if (line ~ /^[ \t]*#/) return 0
  cut(line); others = ""
  count = split(hosts, names, ",")
  for (i = 1; i <= count; i++) {
    if (tolower(names[i]) == host || is_own_hash(names[i])) name = names[i]
    else others = others (others == "" ? "" : ",") names[i]
  }
  if (others != "") others = marker others " " tail
  own = marker name " " tail
  form = type " " key (new_hash != "" && name !~ /^\|/) has_mark(line)
  return name != ""
}

function is_own_hash(name) { return name ~ /^\|/ && name in hashes }

function declare(text) {
  cut(text)
  if (marker == "") declared_types[type]
  return marker (new_hash != "" ? new_hash : host) " " tail
}

# Authorities and revoked keys go only where the resource names them.
function is_ousted() { return marker == "" && (is_present ? type in declared_types : ENVIRON["SETTLE_PROP_key"] == "") }
