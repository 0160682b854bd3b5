# What the remote has, and how to get it.
# shellcheck shell=sh disable=SC2154,SC2034 # the files of the program share their variables

make_scratch() { [ -n "${scratch-}" ] || { scratch=$(mktemp -d) && trap 'rm -rf "$scratch"' EXIT; }; }

# prepare_ssh passes paths in variables, because a shell reads GIT_SSH_COMMAND.
# shellcheck disable=SC2016
prepare_ssh() {
  ssh=''
  [ -z "$key_file" ] || ssh=' -o BatchMode=yes -o IdentitiesOnly=yes -i "$SETTLE_PROP_key_file"'
  if [ -n "${SETTLE_PROP_host_key-}" ]; then
    make_scratch
    export SETTLE_KNOWN_HOSTS="$scratch/known_hosts"
    printf '%s\n' "$SETTLE_PROP_host_key" | sed 's/^/* /' >"$SETTLE_KNOWN_HOSTS"
    ssh=$ssh' -o StrictHostKeyChecking=yes -o UpdateHostKeys=no -o GlobalKnownHostsFile=/dev/null -o "UserKnownHostsFile=\"$SETTLE_KNOWN_HOSTS\""'
  elif [ "${SETTLE_PROP_accept_host_key-}" = true ]; then
    ssh="$ssh -o StrictHostKeyChecking=accept-new"
  fi
  [ -z "$ssh" ] || export GIT_SSH_COMMAND="ssh$ssh"
}

# online runs git with the password, which only the server of url gets.
online() {
  [ -n "${SETTLE_PROP_password-}" ] || { git "$@"; return; }
  server=${SETTLE_PROP_url#*://} && server=${SETTLE_PROP_url%%://*}://${server%%/*}
  # shellcheck disable=SC2016 # the helper reads the environment, so that no argument has the password
  git -c credential.helper= -c "credential.$server.helper="'!f() { printf "username=%s\npassword=%s\n" "$SETTLE_PROP_username" "$SETTLE_PROP_password"; }; f' "$@"
}

ask_remote() { prepare_ssh && listed=$(online ls-remote --symref -- "$url" "$ref" "$ref^{}" 2>&1); }

# explain_remote ends the program with the reason why ask_remote has failed.
explain_remote() {
  [ -z "$key_file" ] || [ -r "$key_file" ] || refuse "$USER cannot read the key $key_file: declare it as a file of this user, with mode 0600" "path $key_file"
  case $listed in
  *'Host key verification failed'*)
    why="the server's key is not known: name it in host_key (ssh-keyscan prints it), or set accept_host_key"
    case $listed in *'HAS CHANGED'*) why="the server's key differs from the known key" ;; esac
    [ -z "${SETTLE_PROP_host_key-}" ] || why="the server's key is not in host_key"
    ;;
  *'UNPROTECTED PRIVATE KEY'*) why="others can read the private key: give it mode 0600" ;;
  *) why=$(printf '%s\n' "$listed" | tr -d '\r' | grep -v -e '^Warning' -e '^Could not create dir' -e '^Failed to add the host' | head -n 1) ;;
  esac
  refuse "ask $url: $why" "$repository" "${key_file:+path $key_file}"
}

is_commit_id() { case $ref in *[!0-9a-f]*) false ;; ???????*) ;; *) false ;; esac }

# resolve sets want to the commit of ref, and source to the remote's ref that has to be fetched for it.
resolve() {
  want='' source='' branch=''
  if [ "$origin" != "$url" ]; then
    ask_remote || explain_remote
  elif want=$(commit_of "refs/tags/$ref"); then
    # The tag may come from another repository, so the remote decides on a move if it answers.
    if [ "$want" = "$have" ] || ! ask_remote; then return; fi
  elif is_commit_id && want=$(commit_of "$ref"); then
    return
  elif [ "$SETTLE_PROP_update" = false ] && want=$(commit_of "refs/remotes/origin/$ref"); then
    branch=$(here symbolic-ref -q --short "refs/remotes/origin/$ref") || branch=origin/$ref
    branch=${branch#origin/}
    return
  elif [ -n "${SETTLE_SECOND_LOOK-}" ] && [ "$have" != none ]; then
    want=$have # a push during the run is work for the next one
    return
  else
    ask_remote || explain_remote
  fi
  for source in "refs/tags/$ref^{}" "refs/tags/$ref" "refs/heads/$ref" "$ref^{}" "$ref" ''; do
    while read -r want name; do [ "$name" != "$source" ] || [ -z "$name" ] || break 2; done <<EOF
$listed
EOF
  done
  source=${source%'^{}'}
  [ "$source" != HEAD ] || source=$(printf '%s\n' "$listed" | awk '$1 == "ref:" && $3 == "HEAD" { ref = $2 } END { print ref ? ref : "HEAD" }')
  case $source in refs/heads/*) branch=${source#refs/heads/} ;; esac
  [ -n "$source" ] || is_commit_id || refuse "$url has no tag or branch $ref" "$repository"
  [ -n "$source" ] || want=$ref
}

# fetch REPOSITORY gets the commit want.
fetch() {
  if [ -n "$source" ]; then
    online -C "$1" fetch -q ${SETTLE_PROP_depth:+--depth "$SETTLE_PROP_depth"} -- "$url" "+$source:${branch:+refs/remotes/origin/}${branch:-$source}"
  elif ! commit_of "$want" "$1" >/dev/null; then
    [ ! -e "$1/.git/shallow" ] || deepen=yes
    online -C "$1" fetch -q --tags ${deepen:+--unshallow} -- "$url" "$every_branch"
    commit_of "$want" "$1" >/dev/null || online -C "$1" fetch -q -- "$url" "$want" || refuse "$url has no commit $want" "$repository"
  fi
}

# preview sets ahead to a repository that has the commit want. A plan must not change the checkout,
# so a temporary repository borrows its objects and fetches the others.
preview() {
  ahead=$path
  ! commit_of "$want" >/dev/null || return 0
  make_scratch
  ahead=$scratch/ahead
  git -c init.defaultBranch=main init -q "$ahead"
  store=$(cd "$path" && cd "$(git rev-parse --git-common-dir)" && pwd)
  printf '%s\n' "$store/objects" >"$ahead/.git/objects/info/alternates"
  [ ! -e "$store/shallow" ] || cp "$store/shallow" "$ahead/.git"
  fetch "$ahead"
}

# retire reads lines of commit and ref, and moves the refs out of the way.
retire() { awk '{ print "update refs/settle/former/" substr($2, 6) "/" $1, $1; print "delete", $2 }' | here update-ref --no-deref --stdin; }

# find_saved_refs URL prints the file for the refs that the checkout had under that url. They can be too many for @former.
find_saved_refs() { printf '%s/settle-refs-%s\n' "$(here rev-parse --absolute-git-dir)" "$(printf %s "$1" | here hash-object --stdin)"; }

save_refs() { here for-each-ref --format='%(objectname) %(refname) %(symref)' refs/tags refs/remotes/origin >"$(find_saved_refs "$origin")"; }

# restore_refs brings back the tags and remote branches of the url to which an undo returns.
restore_refs() {
  saved=$(find_saved_refs "$url")
  [ -e "$saved" ] || return 0
  awk 'NF == 2 { print "update", $2, $1 }' "$saved" | here update-ref --no-deref --stdin
  awk 'NF == 3 { print $2, $3 }' "$saved" | while read -r name target; do here symbolic-ref "$name" "$target"; done
}

# list_refs_in_the_way prints the refs beside which git cannot store the ref: release for release/2, and the reverse.
list_refs_in_the_way() {
  here for-each-ref --format='%(objectname) %(refname)' |
    awk -v names="$source${branch:+ refs/heads/$branch refs/remotes/origin/$branch}" '
      BEGIN { n = split(names, name) }
      { for (i = 1; i <= n; i++) if (index($2, name[i] "/") == 1 || index(name[i], $2 "/") == 1) { print; next } }'
}

# list_foreign_refs prints the tags and remote branches that the repository of url does not have in that form.
list_foreign_refs() {
  online ls-remote --refs -- "$url" >"$scratch/refs"
  here for-each-ref --format='%(objectname) %(refname)' refs/tags refs/remotes/origin |
    awk 'FILENAME != "-" { sub(/^refs\/heads/, "refs/remotes/origin", $2); known[$1, $2]; next } !(($1, $2) in known)' "$scratch/refs" -
}
