# Reads the files of modprobe.d(5) for MODULE, and compares them and the loaded module with the declaration.
# OWN is the file of settle. VERB says what it prints:
#   block  the difference for a module that is to be blocked
#   check  what is wrong with the options, by PARAMETERS, the output of modinfo -p
#   get    the answer for a module that is to be loaded
#   set    NAME=VALUE for each parameter to write, and a note for those that have to wait

# parse adds the options in a text to a table. An option without a value switches something on.
function parse(text, table,   word, at, name) {
  while (match(text, /[^ \t"]+("[^"]*")?/)) {
    word = substr(text, RSTART, RLENGTH); text = substr(text, RSTART + RLENGTH)
    gsub(/"/, "", word)
    at = index(word, "=")
    name = at ? substr(word, 1, at - 1) : word
    gsub("-", "_", name)
    table[name] = at ? substr(word, at + 1) : "1"
  }
}

# spell returns a switch as a number.
function spell(value) { return value ~ /^([Yy]|yes|on|true)$/ ? "1" : value ~ /^([Nn]|no|off|false)$/ ? "0" : value "" }

function is_plain(value) { return spell(value) ~ /^(0|-?[1-9][0-9]*)$/ }

# read_live sets live and is_writable for a parameter. It reports whether the module shows it.
function read_live(name,   path, found) {
  path = "/sys/module/" ENVIRON["MODULE"] "/parameters/" name
  found = (getline live <path) > 0
  close(path)
  is_writable = found && system("test -n \"$(find " path " -perm -200)\"") == 0
  return found
}

function check(   count, lines, i, name, kinds, known, kind) {
  # modinfo lacks some options, which only the loaded module shows.
  kind = (getline name <("/sys/module/" ENVIRON["MODULE"] "/initstate")) > 0 ? "@warning=" : "@note="
  count = split(ENVIRON["PARAMETERS"], lines, "\n")
  for (i = 1; i <= count; i++) {
    if (!match(lines[i], /^[A-Za-z0-9_-]+:/)) continue
    name = substr(lines[i], 1, RLENGTH - 1); gsub("-", "_", name)
    kinds[name] = lines[i]; known = known (known == "" ? "" : ", ") name
  }
  for (name in want) {
    if (name == "dyndbg" || name == "async_probe") continue
    if (name in kinds) {
      if (kinds[name] ~ /\(u?(int|long|short)\)$/ && want[name] !~ /^(-?[0-9]+|0[xX][0-9a-fA-F]+)$/) print "@refuse=the option " name " is a number"
      if (kinds[name] ~ /\(bool\)$/ && spell(want[name]) !~ /^[01]$/) print "@refuse=the option " name " is 1 or 0"
    } else if (!read_live(name)) print kind "modinfo knows no option " name " of " ENVIRON["MODULE"] (known == "" ? "" : ", only " known) ", and the kernel may ignore it"
  }
}

function get(   name, fits) {
  if (ENVIRON["OWN"] in blockers) print "@drift=it is blocked"
  for (name in blockers) if (name != ENVIRON["OWN"]) print "@refuse=" name " blocks " ENVIRON["MODULE"] ": remove that line"
  fits = 1
  for (name in own) if (!(name in want)) fits = 0
  for (name in want) {
    if (name in stored && spell(stored[name]) == spell(want[name])) {
      if (!read_live(name) || !is_plain(live) || !is_plain(want[name]) || spell(live) == spell(want[name])) continue
      if (is_writable) print "@drift=the module has " name "=" live
      else print "@warning=" ENVIRON["MODULE"] " has " name "=" live " until it is loaded again"
    } else if (name in stored && rank[name] > base(ENVIRON["OWN"])) print "@refuse=" rank[name] " in modprobe.d comes later, and sets " name ": remove that option"
    else fits = 0
  }
  print (fits ? "@same=options" : "options=" own_text)
}

function set(   name) {
  for (name in want) {
    if (read_live(name) && spell(live) == spell(want[name])) continue
    if (is_writable) print name "=" want[name]
    else if (!(name in stored) || stored[name] != want[name]) print "@note=the option " name " takes effect when " ENVIRON["MODULE"] " is loaded again"
  }
  for (name in own) if (!(name in want)) print "@note=the option " name " stays in effect until " ENVIRON["MODULE"] " is loaded again"
}

function base(path) { sub(/.*\//, "", path); return path }

{
  while (sub(/\\$/, "") && (getline more) > 0) $0 = $0 more
  subject = $2; gsub("-", "_", subject)
}

subject != ENVIRON["MODULE"] { next }

$1 == "blacklist" { blockers[FILENAME] }

$1 == "install" && $3 ~ /(^|\/)(false|true)$/ { blockers[FILENAME]; is_disabled = 1 }

$1 == "options" {
  sub(/^[ \t]*options[ \t]+[^ \t]+[ \t]*/, "")
  if (FILENAME == ENVIRON["OWN"]) { parse($0, own); own_text = $0 }
  split("", line); parse($0, line)
  for (option in line) if (base(FILENAME) >= rank[option]) { stored[option] = line[option]; rank[option] = base(FILENAME) }
}

END {
  parse(ENVIRON["SETTLE_PROP_options"], want)
  if (ENVIRON["VERB"] == "block" && !is_disabled) print "@drift=nothing blocks it"
  if (ENVIRON["VERB"] == "check") check()
  if (ENVIRON["VERB"] == "get") get()
  if (ENVIRON["VERB"] == "set") set()
}
