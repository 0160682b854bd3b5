# What the types share whose object is a directory of a user. The program sets path, parts and main.
# shellcheck shell=sh disable=SC2154

hide_passwords() { sed -E 's,(https?://)[^/ ]*@,\1***@,gI; s,://[^/ ]*:[^/ ]*@,://***@,g'; }
show() { case $* in *://*@*) printf '%s\n' "$*" | hide_passwords ;; *) printf '%s\n' "$*" ;; esac }
fail() { show "$@" >&2 && exit 1; }
is_empty() { [ ! -e "$path" ] || [ -z "$(ls -A "$path")" ]; }

# refuse TEXT OBJECT… ends get with a refusal that the objects can lift. It fails any other verb.
refuse() {
  [ "$verb" = get ] || fail "$1"
  [ -n "${reported-}" ] || echo ensure=absent
  show "@refuse=$1"
  shift
  for object; do [ -z "$object" ] || show "@waits=$object"; done
  exit
}

report() { reported=yes && echo "ensure=$1"; }

# name_some joins the first lines of its input for a message.
name_some() { awk 'NR < 4 { s = s (NR > 1 ? ", " : "") $0 } END { print s (NR > 3 ? " and more" : "") }'; }

# as_user ACCOUNT VERB runs the program again: root must not run or trust what a user may write.
# Only root may enter the program's folder, so the user gets the text.
as_user() {
  IFS=: read -r login _ uid gid _ home _ <<EOF
$1
EOF
  # shellcheck disable=SC2086 # a list of files
  (cd "${0%/*}" && exec cat $parts "${0##*/}") |
    SETTLE_PROP_user='' HOME=$home USER=$login LOGNAME=$login setpriv --reuid "$uid" --regid "$gid" --init-groups sh -s "$2"
}

# as_root MARK does what the user cannot: it creates, hands over and removes the directory.
# The owner of the file MARK is the present user.
as_root() {
  account=root:x:0:0::/root: wanted=''
  if [ "$SETTLE_PROP_ensure" = present ]; then
    account=$(getent passwd -- "$SETTLE_PROP_user") || refuse "the user $SETTLE_PROP_user does not exist" "user $SETTLE_PROP_user"
    wanted=${account#*:*:} && group=${wanted#*:} && wanted=${wanted%%:*} group=${group%%:*}
  fi
  owner=${wanted:-0} former=$account
  [ ! -e "$1" ] || owner=$(stat -c %u "$1")
  [ "$owner" = "$wanted" ] || former=$(getent passwd "$owner") || former="$owner::$owner:$owner::/:"
  case $verb in
  get)
    if [ "$owner" = "$wanted" ]; then echo @same=user; else printf '%s\n' "user=${former%%:*}" '@lasting=it changes the owner of a tree'; fi
    as_user "$former" get
    ;;
  set | refresh)
    [ -e "$path" ] || as_user "$account" parents 2>/dev/null || { (umask 022 && mkdir -p "${path%/*}/") && mkdir "$path"; }
    if is_empty; then chown -h "$wanted:$group" "$path"; fi
    [ "$owner" = "$wanted" ] || chown -hR --from="$owner" "$wanted:$group" "$path"
    as_user "$account" "$verb"
    ;;
  remove)
    as_user "$former" remove
    if [ -d "$path" ] && is_empty; then rmdir "$path" 2>/dev/null || true; fi # it may be a mount point
    ;;
  esac
}

# start VERB MARK calls main, as the user if there is one.
start() {
  verb=$1
  if [ -n "${SETTLE_PROP_user-}" ]; then
    as_root "$2"
  elif [ "$verb" = parents ]; then
    mkdir -p "$path"
  else
    main
  fi </dev/null
}
