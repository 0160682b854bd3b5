# Compares a file of ssh keys with the declaration. It prints the answer of get, and writes the file "new".
# The lines.awk of each type has these functions:
#
#   declare(text)  returns the line to write for a declared key
#   parse(line)    reports whether the line has a key that could be one of the resource, and sets
#                  key (what identifies it), form (what is compared), own (the line as far as the
#                  resource decides it) and others (what stays of the line when the key goes)
#   is_ousted()    reports whether the parsed key has to go although it is not declared

function trim(text) { sub(/^\357\273\277/, "", text); gsub(/^[ \t]+|[ \t\r]+$/, "", text); return text }

# sshd and ssh ignore a line that begins with a byte order mark.
function has_mark(line) { return line ~ /^\357\273\277/ }

# A key may come from an encrypted file, so the state gets only its sum.
function name_object(text, command, sum) {
  gsub(/[^A-Za-z0-9+\/]/, "", text)
  command = "echo x" text " | sha256sum"
  if ((command | getline sum) <= 0) { failed = 1; exit }
  close(command)
  return scope " " substr(sum, 1, 32)
}

# An undo brings the very lines back.
function compared() { return is_undo ? own : form }

function want(line) {
  if (compared() in is_wanted) return
  is_wanted[compared()]; wanted[++wanted_count] = line; wanted_form[wanted_count] = compared()
}

function read_declared(lines, count, i, line, object) {
  count = split(ENVIRON["SETTLE_PROP_key"], lines, "\n")
  for (i = 1; i <= count; i++) {
    if (trim(lines[i]) ~ /^(#|$)/ || !parse(line = declare(trim(lines[i])))) continue
    object = name_object(key)
    if (index("\n" ENVIRON["SETTLE_SPARE"] "\n", "\n" object "\n")) continue
    if (!(key in objects)) keys[++key_count] = key
    objects[key] = object
    if (is_present && !is_undo) want(line)
  }
  count = split(ENVIRON["SETTLE_PROP_lines"], lines, "\n")
  for (i = 1; i <= count; i++) if (parse(lines[i])) { returning[key]; want(lines[i]) }
}

# read_ahead notes the lines that the earlier resources of a plan add and remove.
function read_ahead(lines, count, i, line) {
  count = split(ENVIRON["SETTLE_AHEAD"], lines, "\n")
  for (i = 1; i <= count; i++) {
    line = substr(lines[i], length(scope) + 3)
    if (index(lines[i], scope "\t+") == 1) coming[++coming_count] = line
    if (index(lines[i], scope "\t-") == 1) going[line]
  }
}

function change(line) { changes++; print "@diff=" line "\n@leaves=" scope "\t" line }
function is_concerned() { return key in objects || key in returning || (is_undo ? 0 : is_ousted()) }

function judge(line) {
  if (!parse(line) || own in going || !is_concerned()) { print line >"new"; return }
  found[key]; found_count++
  print "@former=lines=" own | "sort"
  if (compared() in is_wanted) { is_there[compared()]; print line >"new"; return }
  change("-" own)
  if (others != "") print others >"new"
}

BEGIN {
  is_present = ENVIRON["SETTLE_PROP_ensure"] == "present"; is_undo = "SETTLE_PROP_lines" in ENVIRON
  printf "" >"new"
  read_declared(); read_ahead()
}

{ judge($0) }

END {
  if (failed) exit 1
  for (i = 1; i <= coming_count; i++) judge(coming[i])
  for (i = 1; i <= wanted_count; i++) if (!(wanted_form[i] in is_there)) { print wanted[i] >"new"; change("+" wanted[i]) }
  for (i = 1; i <= key_count; i++) {
    print "@object=" objects[keys[i]]
    if (keys[i] in found) print "@found=" objects[keys[i]]; else lacks_key = 1
  }
  exists = !is_present ? changes : is_undo ? found_count : !lacks_key
  print "ensure=" (exists ? "present" : "absent") "\n@former=lines="
  if (is_present && exists && changes) print "@drift=a line in the file differs"
  fflush(); close("sort")
}
