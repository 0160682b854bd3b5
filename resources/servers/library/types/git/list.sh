#!/bin/sh
# Lists the checkouts among SETTLE_DIRS. It asks no remote.
# shellcheck disable=SC2154 # settle and the shared files set them
set -eu
# shellcheck source=../shared/listing.sh
. "${0%/*}/listing.sh"

# here runs git as the owner, because the settings of a checkout can name programs.
here() {
  set -- env -i "PATH=$PATH" "HOME=$home" GIT_OPTIONAL_LOCKS=0 GIT_NO_LAZY_FETCH=1 git -c core.fsmonitor=false -c core.quotePath=false -C "$path" "$@"
  [ "$uid" = "$self" ] || set -- setpriv --reuid "$uid" --regid "$gid" --init-groups "$@"
  "$@" </dev/null 2>/dev/null
}

# find_ref sets ref and update so that the checkout stays where it is.
find_ref() {
  update=''
  if ref=$(here symbolic-ref -q --short HEAD) && [ "$(here rev-parse -q --verify "refs/remotes/origin/$ref")" = "$commit" ]; then
    update=false
  else
    ref=$(here describe --tags --exact-match) || ref=$commit
    [ -z "$(here rev-list -1 HEAD --not --remotes --tags --glob='refs/settle/*' --)" ] || notes="$notes${nl}it has commits that were not pushed"
  fi
}

# decode TEXT replaces each %XX of a URL.
decode() {
  text=$1 LC_ALL=C awk 'BEGIN {
    for (i = 1; i < 256; i++) bytes[sprintf("%%%02X", i)] = sprintf("%c", i)
    for (text = ENVIRON["text"]; match(text, /%[0-9A-Fa-f][0-9A-Fa-f]/); text = substr(text, RSTART + 3))
      printf "%s%s", substr(text, 1, RSTART - 1), bytes[toupper(substr(text, RSTART, 3))]
    print text
  }'
}

# split_url moves the login of a URL to the properties, since the type refuses it there.
split_url() {
  username='' password='' rest=${url#*://}
  server=${rest%%/*}
  case ${url%%://*}://$server in
  http://*@* | https://*@*)
    login=${server%@*}
    url=${url%%://*}://${rest#"$login"@} password=$(decode "${login#*:}")
    case $login in *:*) username=$(decode "${login%%:*}") ;; esac
    notes="$notes${nl}its URL has a login, which an apply takes out of the checkout"
    ;;
  ssh://* | *@*:*) notes="$notes${nl}a new machine needs a key for ssh: see key_file and host_key" ;;
  esac
}

# The untracked files that are captured with their checkout.
settings='(^|/)([.]env([.][a-z]+)?|[a-z_-]*(config|settings)[a-z_.-]*[.](php|py|json|ya?ml|toml|ini))$'

# name_files STATES WORDS names some files of the status. Settings, environments and checkouts are objects of their own.
name_files() {
  printf '%s\n' "$status" | top=$path awk -v states="$1" -v words="$2" -v settings="$settings" '
    BEGIN { for (i = split(ENVIRON["SETTLE_DIRS"], dirs, "\n"); i > 0; i--) own[dirs[i] "/"] }
    { name = substr($0, 4) }
    $0 !~ states || name ~ /__pycache__\/|\.pyc$/ || (ENVIRON["top"] "/" name) in own { next }
    /^[?!]/ && name ~ settings { next }
    ++n <= 5 { rest = rest ", " name }
    END { if (rest != "") print words ": " substr(rest, 3) (n > 5 ? " and " (n - 5) " more" : "") }'
}

list_checkout() {
  account=$(getent passwd "$(stat -c %u "$path/.git")") || { note "$path belongs to no account" && return; }
  IFS=: read -r user _ uid gid _ home _ <<END
$account
END
  [ "$uid" = "$(stat -c %u "$path")" ] || { note "$path and its .git have different owners" && return; }
  commit=$(here rev-parse -q --verify HEAD) || { note "$path has no commit that $user can read" && return; }
  url=$(here config remote.origin.url) || { note "$path has no remote named origin" && return; }
  notes='' depth=''
  find_ref
  split_url
  status=$(here status --porcelain --no-renames --ignored --untracked-files=normal) || notes="$notes${nl}git status fails, so its local files are not known"
  untracked=$(name_files '^[?!]' 'not in git')
  files=$(printf '%s\n' "$status" | top=$path awk -v settings="$settings" '/^[?!]/ && substr($0, 4) ~ settings { print ENVIRON["top"] "/" substr($0, 4) }')
  [ ! -e "$path/.git/shallow" ] || depth=1
  [ "$uid" != 0 ] || user=''
  emit "$path" "url=$url" "ref=$ref" "user=$user" "update=$update" "depth=$depth" "username=$username" "password=$password" \
    "@paths=$path/" "@files=$files" @packages=git "@data=${untracked:+true}" "@notes=$untracked$nl$(name_files '^[^?!]' 'changed, and not committed')$notes"
}

self=$(id -u)
printf '%s\n' "$SETTLE_DIRS" | while IFS= read -r path; do
  if [ -n "$path" ] && [ -e "$path/.git" ] && is_new "$path/.git" && [ -z "$(find_package "$path/.git")" ]; then list_checkout; fi
done
