# render returns the file of the job whose properties are in the variables with a prefix. It sets refusals to what is wrong with them.
function render(prefix,   parts, ends, pairs, command, at, n, i) {
  lines = refusals = ""
  for (i = split(tolower(ENVIRON[prefix "schedule"]), parts, /[ ,]+/); i > 0; i--) {
    split(parts[i], ends, /[-\/]/)
    if (parts[i] ~ /-/ && number(ends[1]) > number(ends[2])) refuse("the range " parts[i] " runs backwards: write two ranges")
    if (parts[i] ~ /^[^*-]*\//) refuse("the step in " parts[i] " needs a range or * before it")
  }
  add("# Written by settle, which undoes changes to this file.")
  n = split(ENVIRON[prefix "environment"], pairs, "\n")
  for (i = 1; i <= n; i++) { at = index(pairs[i], "="); variable(substr(pairs[i], 1, at - 1), substr(pairs[i], at + 1)) }
  command = ENVIRON[prefix "command"]
  gsub(/^[ \t\n]+|\n$/, "", command)
  # The crons disagree on a backslash before a backslash or %, but all leave a variable alone.
  if (command ~ /\\([\\%]|$)/) { variable("SETTLE_COMMAND", command); command = "eval \"$SETTLE_COMMAND\"" }
  gsub(/%/, "\\\\&", command)
  add(ENVIRON[prefix "schedule"] " " ENVIRON[prefix "user"] " " command)
  return lines
}

function refuse(text) { refusals = refusals "@refuse=" text "\n" }

function add(line) {
  if (length(line) > 990) refuse("cron takes no line of more than 990 characters: put the command into a script")
  lines = lines line "\n"
}

# cron has no escapes in a variable, and takes quotes away only from its ends.
function variable(key, text,   quote) {
  if (text ~ /^$|^["' ]/) quote = index(text, "\"") ? "'" : "\""
  if (quote && index(text, quote)) refuse(key " has both kinds of quotes, and cron cannot keep it: start it with another character")
  add(key "=" quote text quote)
}

function number(word,   at) {
  if ((at = index("sun mon tue wed thu fri sat", word))) return (at - 1) / 4
  if ((at = index("jan feb mar apr may jun jul aug sep oct nov dec", word))) return (at + 3) / 4
  return word + 0
}

# answer_many answers for each of the numbered jobs whose file is exactly as declared.
function answer_many(numbers,   jobs, file, text, i) {
  RS = "\001" # the whole file, with its last line break
  for (i = split(numbers, jobs, " "); i > 0; i--) {
    file = ENVIRON["JOB" jobs[i] "_file"]
    if ((getline text <file) > 0 && text == render("JOB" jobs[i] "_") && (getline text <file) == 0)
      print "@resource=" jobs[i] "\nensure=present\n@same=schedule\n@same=user\n@same=command\n@same=environment"
    close(file)
  }
}

BEGIN {
  if (many != "") answer_many(many)
  else { render("SETTLE_PROP_"); printf "%s", (explain ? refusals : lines) }
}
