# What the types share that edit a file of ssh keys. The program calls edit_keys.
# shellcheck shell=sh disable=SC2154 # settle sets SETTLE_PROP_*

export LC_ALL=C # a user's file may have any bytes
folder=${0%/*} user=${SETTLE_PROP_user-} home='' account=0:0 missing='' scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
: >"$scratch/old"

# refuse TEXT ends get with a refusal. It fails any other verb.
refuse() {
  [ "$verb" = get ] || { printf '%s\n' "$1" >&2 && exit 1; }
  printf '@refuse=%s\n' "$1"
  exit
}

# await TEXT OBJECT ends the program for lack of the account or its home. No key is there to remove then.
await() {
  [ "$verb" != get ] || compare
  [ "$SETTLE_PROP_ensure" = present ] || exit 0
  printf '@waits=%s\n' "$2"
  refuse "$1"
}

# locate NAME sets file to the path, or to NAME in the user's .ssh. place names it, and outlasts a move of the home.
locate() {
  file=${SETTLE_PROP_path:-/etc/ssh/ssh_$1}
  place=$file
  [ -n "$user" ] || return 0
  place=${SETTLE_PROP_path:-"~$user"}
  entry=$(getent passwd -- "$user") || await "the user $user does not exist" "user $user"
  IFS=: read -r _ _ uid gid _ home _ <<END
$entry
END
  account=$uid:$gid file=${SETTLE_PROP_path:-${home%/}/.ssh/$1}
  [ "$file" = "${home%/}/.ssh/$1" ] || return 0
  place="~$user"
  [ -d "$home" ] || await "$home, the home of $user, is missing: set create_home: true at the user" "path $home"
}

# as_owner COMMAND… runs as the owner of the working directory, who can swap each entry in it for a link at any time.
as_owner() {
  owner=$(stat -c %u .)
  if [ "$owner" = 0 ]; then
    "$@"
  else
    setpriv --reuid "$owner" --regid "$(id -g "$owner" 2>/dev/null || echo 65534)" --clear-groups "$@"
  fi
}

is_root_only() { [ -n "$(find . -maxdepth 0 -uid 0 ! -perm -002 \( ! -perm -020 -o -gid 0 \))" ]; }
relabel() { if command -v restorecon >/dev/null; then restorecon "./$1"; fi; }

make_directory() {
  if [ "$1" = .ssh ]; then
    as_owner mkdir -m 700 .ssh
    if is_root_only; then chown -h "$account" .ssh; fi # a home for sftp belongs to root
  else
    as_owner mkdir -m 755 "./$1"
  fi
  relabel "$1"
}

# enter walks to the directory of the file, and sets base to its name there. Only set creates directories.
enter() {
  rest=$file links=0
  while :; do
    case $rest in /*) cd / && rest=${rest#/} ;; esac
    base=${rest%%/*}
    rest=${rest#"$base"} next=${PWD%/}/$base
    if [ -L "./$base" ]; then
      is_root_only || refuse "refusing to follow $next: it is a link, and a user may have made it; remove the link, or set path to the real file"
      [ $((links += 1)) -le 40 ] || refuse "the links on the way to $file form a loop"
      rest=$(readlink "./$base")$rest
      continue
    fi
    [ -n "$rest" ] || return 0
    if [ ! -e "./$base" ]; then
      [ "$verb" = set ] || { missing=$rest && return; }
      make_directory "$base"
    fi
    cd -P "./$base" 2>/dev/null || refuse "$next is not a directory that settle can enter"
    case $base in '' | . | ..) ;; *) [ "$PWD" = "$next" ] || refuse "$next has been replaced by a link" ;; esac
    rest=${rest#"${rest%%[!/]*}"}
  done
}

read_file() {
  [ -z "$missing" ] || return 0
  [ "$(stat -c %u .)" != 0 ] || is_root_only || refuse "other users may write to $PWD: set its owner and mode with file"
  [ -e "./$base" ] || return 0
  [ -f "./$base" ] || refuse "$next is not a regular file: remove it"
  as_owner head -c 16777217 "./$base" >"$scratch/old" || refuse "the owner of $PWD cannot read $base: set the owner and mode of both with file"
  [ "$(stat -c %s "$scratch/old")" -le 16777216 ] || refuse "$next is larger than 16 MiB"
}

# foresee_write says what it means that the owner of the directory writes the file.
foresee_write() {
  [ -z "$missing" ] && [ "$(stat -c %u .)" != 0 ] || return 0
  as_owner test -w . || refuse "the owner of $PWD cannot write to it: set its mode with file"
  [ -e "./$base" ] && [ "$(stat -c %u "./$base")" != "$(stat -c %u .)" ] || return 0
  printf '@note=%s\n' "the change gives $next to $(stat -c %U .), who owns its directory"
}

# write_file keeps the mode, and in a directory of root the owner. ssh and sshd read as the user, so a new file of another owner is readable.
write_file() {
  mode=644
  if [ -n "$user" ] && [ "$(stat -c %u .)" = "${account%:*}" ]; then mode=600; fi
  # shellcheck disable=SC2016 # the text is for the inner shell
  as_owner sh -ec '
    new=$(mktemp ./.settle-keys.XXXXXX)
    trap "rm -f $new" EXIT
    cat >"$new"
    if [ -e "$1" ]; then cp --attributes-only --preserve=mode,ownership "$1" "$new"; else chmod "$2" "$new"; fi
    sync "$new"
    mv -fT "$new" "$1"' sh "./$base" "$mode" <"$scratch/new"
  relabel "$base"
}

# compare prints the answer of get, and leaves the new content in the scratch directory.
compare() {
  (cd "$scratch" && PLACE=$place awk -f "$folder/lines.awk" -f "$folder/key-file.awk" old)
}

# edit_keys VERB NAME PREPARE is the whole program. The command PREPARE runs once the file is read.
edit_keys() {
  verb=$1
  locate "$2"
  enter
  read_file
  "$3"
  if [ "$verb" = get ]; then
    printf '@key_file=%s\n' "$file"
    answer=$(compare)
    printf '%s\n' "$answer"
    case $answer in *@diff=*) foresee_write ;; esac
  else
    compare >/dev/null
    write_file
  fi
}
