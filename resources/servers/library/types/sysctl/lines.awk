# Functions for the lines of sysctl.d(5). Each line sets key, value, assigns and is_own.

function plain(text) { gsub(/[ \t\r]+/, " ", text); gsub(/^ | $/, "", text); return text }

function dotted(text) { gsub("/", ".", text); return text }

# matches reports whether a key is among those of a pattern with *.
function matches(key, pattern) {
  gsub(/\./, "[.]", pattern); gsub(/\*/, ".*", pattern)
  return key ~ "^" pattern "$"
}

BEGIN {
  name = dotted(ENVIRON["SETTLE_PROP_name"])
  want = plain(ENVIRON["SETTLE_PROP_value"])
  # This comment remembers a value that the kernel rounds or completes.
  remark = "# for " name " = "
}

{
  assigns = index($0, "=")
  key = dotted(plain(assigns ? substr($0, 1, assigns - 1) : $0))
  sub(/^-/, "", key)
  value = plain(substr($0, assigns + 1))
  is_own = assigns && key == name
}
