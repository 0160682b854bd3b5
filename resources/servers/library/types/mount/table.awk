# Functions for the lines of fstab(5).

function unescape(text,   done, digits) {
  while (match(text, /\\[01][0-7][0-7]/)) {
    digits = substr(text, RSTART + 1, 3)
    done = done substr(text, 1, RSTART - 1) (digits == "012" ? "?" : sprintf("%c", substr(digits, 1, 1) * 64 + substr(digits, 2, 1) * 8 + substr(digits, 3, 1)))
    text = substr(text, RSTART + 4)
  }
  return done text
}

# entry_name returns the mount point of this line, or for swap its device. It is "" for a comment.
function entry_name(   name) {
  if ($1 ~ /^#/) return ""
  name = unescape($3 == "swap" ? $1 : $2)
  if (name != "/") sub(/\/+$/, "", name)
  return name
}

function is_own() { return entry_name() == ENVIRON["SETTLE_PROP_name"] }

function is_below(path, directory) { return path != directory && index(path, directory == "/" ? "/" : directory "/") == 1 }
