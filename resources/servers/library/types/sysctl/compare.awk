# Compares the declaration with its file, with the kernel, and with the other files of a boot.
# Needs lines.awk. The arguments are the files of a boot. OWN is the declared file as a boot names it,
# LAST the files that come after all others, and SETTINGS the paths below /proc/sys that can be read.
# With VERB=set, it prints the paths to write; with VERB=show, what the kernel shows in place of the value.

# number returns a number as the kernel reads it, in decimal. Any other word stays.
function number(word,   base, digits, sum, i) {
  if (word ~ /^0[xX][0-9a-fA-F]+$/) { base = 16; digits = tolower(substr(word, 3)) }
  else if (word ~ /^0[0-7]+$/) { base = 8; digits = word }
  else return word
  for (i = 1; i <= length(digits); i++) sum = sum * base + index("0123456789abcdef", substr(digits, i, 1)) - 1
  return sprintf("%.0f", sum)
}

# spell returns one spelling for equal values: decimal numbers, and each port of a list of ranges.
function spell(text,   count, words, ends, ports, port, i, result) {
  if (name ~ /_ports$/ && text ~ /^[0-9, -]+$/) {
    for (i = split(text, words, "[, ]+"); i > 0; i--) {
      count = split(words[i], ends, "-")
      for (port = ends[1] + 0; count && port <= ends[count] + 0 && port < 65536; port++) ports[port]
    }
    for (port = 0; port < 65536; port++) if ((port in ports) != ((port - 1) in ports)) result = result " " port
    return result ""
  }
  count = split(text, words, " ")
  for (i = 1; i <= count; i++) result = result " " number(words[i])
  return result ""
}

function is_wanted(text) { return text "" == want "" || text ~ /^[0-9]/ && spell(text) == spell(want) }

function rank(file) {
  if (index("\n" ENVIRON["LAST"] "\n", "\n" file "\n")) return file == "/etc/sysctl.conf" ? "~" : "~~"
  sub(/.*\//, "", file)
  return file
}

# effect returns the value that this line gives the setting, or "none".
function effect() {
  if (!assigns) return "none"
  if (key == name || rank(FILENAME) == "~~" && name ~ /\*/ && matches(key, name)) return value
  # The kernel copies these switches to every interface. A router accepts no redirects.
  if (key ~ /^net\.ipv4\.(ip_forward|conf\.all\.forwarding)$/ && value == 1) {
    if (name ~ /^net\.ipv4\.conf\..*\.forwarding$/) return 1
    if (name == "net.ipv4.conf.all.accept_redirects") return 0
  }
  if (key ~ /^net\.ipv6\.conf\.all\.(forwarding|disable_ipv6)$/ && matches(name, "net.ipv6.conf.*." substr(key, 19))) return value
  return "none"
}

function read_own(file,   line, at, start) {
  start = remark want ", the kernel shows "
  while ((getline line <file) > 0) {
    if (index(line, start) == 1) { has_shown = 1; shown = substr(line, length(start) + 1) }
    if (index(line, remark) == 1 && verb != "set" && verb != "show") print "@former=remark=" line
    at = index(line, "=")
    if (at && (dotted(plain(substr(line, 1, at - 1))) == name || dotted(plain(substr(line, 1, at - 1))) == "-" name)) { is_stored = 1; stored = plain(substr(line, at + 1)) }
  }
}

function read_setting(path,   line, text) {
  while ((getline line <path) > 0) text = text " " line
  close(path)
  return plain(text)
}

# read_kernel sets now and where for a setting that differs. A pattern leaves out the keys that have a line of their own.
function read_kernel(   count, paths, i, key, text) {
  count = split(ENVIRON["SETTINGS"], paths, "\n")
  for (i = 1; i <= count; i++) {
    if (paths[i] == "") continue
    key = dotted(substr(paths[i], length("/proc/sys/") + 1))
    text = read_setting(paths[i])
    if (verb == "get" && !(name ~ /\*/ && key in named)) print "@former=kernel=" paths[i] " " text
    if (name ~ /\*/ && key in named) {
      if (!is_wanted(text) && verb == "get") print "@note=" name " leaves out " key ", which has a line of its own in " named[key]
    } else if (verb == "set") print paths[i]
    else if (is_wanted(text)) continue
    else if (verb == "get" && has_shown && text "" == shown "") is_respelled = 1
    else if (!differs) { differs = 1; now = text; where = name ~ /\*/ ? " for " key : "" }
  }
}

function advise() {
  if (rank(later_file) == "~~") return "ufw loads it each time it starts, so declare file: " later_file
  if (later_key != name) return "that is an effect of " later_key ", so declare a file that comes after it"
  return "remove that line"
}

BEGIN { verb = ENVIRON["VERB"]; last = rank(ENVIRON["OWN"]) }

/^[ \t]*[#;]/ { next }

rank(FILENAME) != "~~" { named[key] = FILENAME }

FILENAME != ENVIRON["OWN"] && rank(FILENAME) >= last && effect() != "none" {
  last = rank(FILENAME); later_file = FILENAME; later_key = key; later = effect()
}

END {
  read_own(ENVIRON["SETTLE_PROP_file"])
  if (verb != "absent") read_kernel()
  # A value with more words than the kernel takes is a mistake, and stays a difference.
  if (verb == "show" && differs && split(now, words, " ") >= split(want, words, " ")) print remark want ", the kernel shows " now
  if (verb == "set" || verb == "show") exit
  print "ensure=" (is_stored ? "present" : "absent")
  print "@former=kernel=" (is_stored ? "\n@former=value=" stored : "") (name ~ /^net\./ ? "\n@gate=" : "")
  if (verb == "absent" && is_stored) print "value=" stored
  if (verb == "absent") exit
  if (is_stored && is_wanted(stored)) {
    if (!differs) print "@same=value"
    else if (where == "") print "value=" now
    else print "@same=value\n@drift=the kernel has " now where
  } else {
    if (is_stored) print "value=" stored
    if (differs && !(is_stored && stored "" == now "")) print "@drift=the kernel has " now where
  }
  if (is_respelled) print "@note=for " name " = " want ", the kernel shows " shown
  if (later_file != "" && !is_wanted(later)) print "@unmet=" later_file " comes later at boot, and sets " name " to " later ": " advise()
}
