#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
path=$SETTLE_PROP_path url=${SETTLE_PROP_url-} ref=${SETTLE_PROP_ref-HEAD} user=${SETTLE_PROP_user-} force=${SETTLE_PROP_force-false}

fail() { printf '%s\n' "$*" >&2 && exit 1; }
refuse() { printf '@refuse=%s\n' "$*" && exit; }
is_empty() { [ ! -e "$path" ] || [ -z "$(ls -A "$path")" ]; }

# as_user USER VERB runs this script again: git must not read a user's checkout as root.
as_user() {
  IFS=: read -r login _ uid gid _ home _ <<EOF
$(getent passwd "$1" || echo "$1::$1:$1::/:")
EOF
  SETTLE_PROP_user='' HOME=$home USER=$login LOGNAME=$login setpriv --reuid "$uid" --regid "$gid" --init-groups sh -s "$2" <"$0"
}

# as_root does what the user cannot: it creates, hands over and removes the directory.
as_root() {
  if [ "$SETTLE_PROP_ensure" = present ]; then
    wanted=$(id -u -- "$user" 2>/dev/null) || fail "the user $user does not exist"
  fi
  owner=${wanted:-0}
  [ ! -e "$path/.git" ] || owner=$(stat -c %u "$path/.git")
  case $1 in
  get)
    if [ "$owner" = "${wanted-}" ]; then echo @same=user; else printf 'user=%s\n' "$(id -nu "$owner" 2>/dev/null || echo "$owner")"; fi
    as_user "$owner" get
    ;;
  set)
    [ -e "$path" ] || { as_user "$wanted" parents 2>/dev/null || mkdir -p "$path"; }
    if is_empty; then chown -h "$wanted:$(id -g -- "$user")" "$path"; fi
    [ "$owner" = "$wanted" ] || chown -hR --from="$owner" "$wanted:$(id -g -- "$user")" "$path"
    as_user "$wanted" set
    ;;
  remove) as_user "$owner" remove && if [ -d "$path" ]; then rmdir "$path"; fi ;;
  esac
}

export GIT_TERMINAL_PROMPT=0 GIT_OPTIONAL_LOCKS=0
[ "${SETTLE_PROP_accept_host_key-}" != true ] || export GIT_SSH_COMMAND='ssh -o StrictHostKeyChecking=accept-new'
here() { git -C "$path" "$@"; }
commit_of() { here rev-parse -q --verify "$1^{commit}" 2>/dev/null; }

# online runs git with the password, which only the server of url gets.
online() {
  [ -n "${SETTLE_PROP_password-}" ] || { git "$@"; return; }
  server=${url#*://} && server=${url%%://*}://${server%%/*}
  # shellcheck disable=SC2016 # the helper reads the environment, so that no argument has the password
  git -c credential.helper= -c "credential.$server.helper="'!f() { printf "username=%s\npassword=%s\n" "$SETTLE_PROP_username" "$SETTLE_PROP_password"; }; f' "$@"
}

# resolve sets want to the commit of ref, and source to the remote's ref that has to be fetched for it.
resolve() {
  want='' source='' branch=''
  if [ -e "$path/.git" ] && [ "$origin" = "$url" ]; then
    want=$(commit_of "refs/tags/$ref") && return
    case $ref in *[!0-9a-f]*) ;; ???????*) want=$(commit_of "$ref") && return ;; esac
    if [ "$SETTLE_PROP_update" = false ] && want=$(commit_of "refs/remotes/origin/$ref"); then
      branch=$(here symbolic-ref -q --short "refs/remotes/origin/$ref") || branch=origin/$ref
      branch=${branch#origin/}
      return
    fi
  fi
  listed=$(online ls-remote --symref -- "$url" "$ref" "$ref^{}" 2>&1) ||
    fail "ask $url: $(printf '%s\n' "$listed" | grep -v '^Warning' | head -n 1)"
  for source in "refs/tags/$ref^{}" "refs/tags/$ref" "refs/heads/$ref" "$ref"; do
    want=$(printf '%s\n' "$listed" | awk -v ref="$source" '$1 != "ref:" && $2 == ref { print $1 }')
    [ -z "$want" ] || break
  done
  source=${source%'^{}'}
  [ "$source" != HEAD ] || source=$(printf '%s\n' "$listed" | awk '$1 == "ref:" && $3 == "HEAD" { ref = $2 } END { print ref ? ref : "HEAD" }')
  case $source in refs/heads/*) branch=${source#refs/heads/} ;; esac
  [ -z "$want" ] || return 0
  case $ref in *[!0-9a-f]*) ;; ???????*) want=$ref source='' && return ;; esac
  fail "$url has no tag or branch $ref"
}

# list_local UNTRACKED COMMIT… names the work that only this checkout has.
list_local() {
  changes=$(here status --porcelain --ignore-submodules=untracked --untracked-files="$1")
  shift
  if [ -n "$changes" ]; then
    printf '%s\n' "$changes" | awk 'NR < 4 { s = s (NR > 1 ? ", " : "") substr($0, 4) } END { print "local changes in " s (NR > 3 ? " and more" : "") }'
  elif [ $# -gt 0 ] && [ -n "$(here rev-list -1 --ignore-missing "$@" --not --remotes --tags refs/settle/checkout --)" ]; then
    echo 'local commits'
  fi
}

get() {
  if [ ! -e "$path/.git" ]; then
    echo ensure=absent
    [ "$SETTLE_PROP_ensure" = present ] || return 0
    is_empty || refuse "$path is neither empty nor a checkout"
    resolve
    printf '@drift=commit %.7s (%s)\n' "$want" "$ref"
    return
  fi
  here rev-parse --git-dir >/dev/null 2>&1 || refuse "git cannot read $path: it is damaged, or user has to name its owner"
  printf 'ensure=present\nurl=%s\n' "$(printf %s "$origin" | sed 's,://[^/]*:[^/]*@,://***@,')"
  if [ "$SETTLE_PROP_ensure" = absent ]; then
    work=$(list_local normal HEAD --branches refs/stash)
    [ -z "$work" ] || [ "$force" = true ] || refuse "$path has $work; force: true removes it all the same"
    return
  fi
  resolve
  have=$(commit_of HEAD) || have=none
  case $have in "$want"*)
    work=$(list_local no)
    [ -z "$work" ] || [ "$force" = true ] || printf '@warning=%s has %s, which will stop its next update\n' "$path" "$work"
    ;;
  *)
    work=$(list_local no HEAD ${branch:+"refs/heads/$branch"})
    [ -z "$work" ] || [ "$force" = true ] || refuse "$path has $work; force: true discards them"
    printf '@drift=commit %.7s → %.7s (%s)\n' "$have" "$want" "$ref"
    ;;
  esac
  [ -z "$work" ] || [ "$force" != true ] || printf '@drift=%s are discarded\n' "$work"
}

update() {
  resolve
  [ -e "$path/.git" ] || git -c init.defaultBranch=main init -q "$path"
  every='+refs/heads/*:refs/remotes/origin/*'
  if [ -n "$source" ]; then
    online -C "$path" fetch -q ${SETTLE_PROP_depth:+--depth "$SETTLE_PROP_depth"} -- "$url" "+$source:${branch:+refs/remotes/origin/}${branch:-$source}"
  elif ! commit_of "$want" >/dev/null; then
    [ ! -e "$path/.git/shallow" ] || deepen=yes
    online -C "$path" fetch -q --tags ${deepen:+--unshallow} -- "$url" "$every"
    commit_of "$want" >/dev/null || online -C "$path" fetch -q -- "$url" "$want" || fail "$url has no commit $want"
  fi
  set -- --no-overwrite-ignore
  [ "$force" != true ] || set -- --force
  if [ -n "$branch" ]; then here checkout -q "$@" -B "$branch" "$want" --; else here checkout -q "$@" --detach "$want" --; fi
  here update-ref refs/settle/checkout HEAD
  here config remote.origin.url "$url"
  here config remote.origin.fetch >/dev/null || here config remote.origin.fetch "$every"
  [ -z "$branch" ] || here branch -q --set-upstream-to "origin/$branch" 2>/dev/null || true # a checkout by hand may fetch other branches
  [ "$ref" != HEAD ] || [ -z "$branch" ] || here symbolic-ref refs/remotes/origin/HEAD "refs/remotes/origin/$branch"
  [ "$force" = true ] || shift
  [ ! -e "$path/.gitmodules" ] || { here submodule -q sync --recursive && online -C "$path" submodule -q update --init --recursive "$@"; }
}

main() {
  command -v git >/dev/null || fail 'git is not installed: install the package git'
  if [ -n "$user" ]; then as_root "$1"; return; fi
  origin=''
  [ ! -e "$path/.git" ] || origin=$(here config remote.origin.url) || true
  case $1 in
  get) get ;;
  set) update ;;
  parents) mkdir -p "$path" ;;
  remove) find "$path/" -xdev -mindepth 1 -delete && { rmdir "$path" 2>/dev/null || true; } ;;
  esac
}
main "$1" </dev/null
