# The lines of authorized_keys, for key-file.awk: options, the type, the key and a comment.

BEGIN { scope = ENVIRON["PLACE"]; has_comment = "SETTLE_PROP_comment" in ENVIRON }

# Options end at the first blank outside of double quotes.
function measure_options(line, i, sign, is_quoted) {
  if (line ~ /^[^ \t"]+[ \t]+AAAA/) return 0
  for (i = 1; (sign = substr(line, i, 1)) != ""; i++) {
    if (substr(line, i, 2) == "\\\"") i++
    else if (sign == "\"") is_quoted = !is_quoted
    else if (!is_quoted && sign ~ /[ \t]/) break
  }
  return i - 1
}

function parse(line, words) {
  own = trim(line)
  if (own ~ /^#/) return 0
  options = substr(own, 1, measure_options(own))
  comment = substr(own, length(options) + 1)
  if (split(comment, words, " ") < 2) return 0
  sub(/^[ \t]*[^ \t]+[ \t]+[^ \t]+[ \t]*/, "", comment)
  type = words[1]; key = words[2]
  form = options " " type " " key (has_comment ? " " comment : "") has_mark(line)
  return 1
}

function declare(text, more) {
  parse(text)
  more = ENVIRON["SETTLE_PROP_options"]
  gsub(/^[ \n]+|[ \n]+$/, "", more); gsub(/ *\n[ \n]*/, ",", more)
  if (more != "") options = more (options == "" ? "" : "," options)
  return trim(options " " type " " key " " (has_comment ? ENVIRON["SETTLE_PROP_comment"] : comment))
}

function is_ousted() { return 0 }
