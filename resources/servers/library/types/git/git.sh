#!/bin/sh
# shellcheck disable=SC2154,SC2034,SC1090 # settle sets SETTLE_PROP_*, and the parts share the variables
set -eu
[ "$1" != list ] || exec sh "${0%/*}/list.sh"
parts='owner.sh remote.sh local.sh'
[ "$0" = sh ] || for part in $parts; do . "${0%/*}/$part"; done

path=$SETTLE_PROP_path url=${SETTLE_PROP_url-} ref=${SETTLE_PROP_ref-HEAD} force=${SETTLE_PROP_force-false}
key_file=${SETTLE_PROP_key_file-} submodules=${SETTLE_PROP_submodules-} every_branch='+refs/heads/*:refs/remotes/origin/*'
# repository is what a refusal of the remote waits for.
case $url in /* | file:///*) repository="path ${url#file://}" ;; *) repository="ref $ref" ;; esac

export GIT_TERMINAL_PROMPT=0 GIT_OPTIONAL_LOCKS=0
# A changed mode is no local change, because a file resource may make a script executable.
modeless=core.fileMode=false
here() { git -c "$modeless" -C "$path" "$@"; }
commit_of() { git -C "${2-$path}" rev-parse -q --verify "$1^{commit}" 2>/dev/null; }

get() {
  if [ ! -e "$path/.git" ]; then
    report absent
    [ "$SETTLE_PROP_ensure" = present ] || return 0
    is_empty || refuse "$path is neither empty nor a checkout"
    resolve
    printf '@drift=commit %.7s (%s)\n' "$want" "$ref"
    return
  fi
  report present
  [ "$have" != none ] || here rev-parse --git-dir >/dev/null 2>&1 || refuse "git cannot read $path: it is damaged, or user has to name its owner"
  if [ "$origin" = "$url" ]; then echo @same=url; else show "url=$origin"; fi
  report_former
  [ "$SETTLE_PROP_ensure" = present ] || { check_removal; return; }
  resolve
  case $have in "$want"*)
    work=$(describe_work no)
    [ -z "$work" ] || [ "$force" = true ] || printf '@unmet=%s has %s, which will stop its next update: revert them, or set force: true to discard them\n' "$path" "$work"
    [ "$submodules" = false ] || [ ! -e "$path/.gitmodules" ] || check_submodules
    ;;
  *) check_move ;;
  esac
  [ -n "$work" ] && [ "$force" = true ] || return 0
  printf '@drift=%s are discarded\n' "$work"
  list_files --untracked-files=no | lose
}

# report_former names the commit for an undo, which discards nothing. The password is for the declared server alone.
report_former() {
  if [ "$SETTLE_PROP_ensure" = absent ]; then
    echo '@lasting=it removes a checkout'
  elif [ "$have" = none ] || [ -z "$origin" ]; then
    echo '@lasting=the checkout had no commit or no origin'
  else
    read -r head 2>/dev/null <"$path/.git/HEAD" || head=''
    case $head in 'ref: refs/heads/'*) head=${head#ref: refs/heads/} ;; *) head='' ;; esac
    printf '@former=%s\n' "ref=$have" "url=$origin" "branch=$head" force=false
    [ "$origin" = "$url" ] || echo @former=password=
  fi
}

check_submodules() {
  missing=$(list_submodules '')
  case $missing in *'missing '*) missing=$(printf '%s\n' "$missing" | sed -n 's/^missing //p' | name_some) ;; *) return ;; esac
  [ -z "$missing" ] || printf '@drift=submodules are missing: %s\n@lasting=it fetches submodules\n' "$missing"
}

check_move() {
  # shellcheck disable=SC2046 # a list of commits
  work=$(describe_work no HEAD ${branch:+"refs/heads/$branch"} ${SETTLE_PROP_branch:+"refs/heads/$SETTLE_PROP_branch"} $(list_refs_in_the_way | awk '$2 ~ /^refs\/heads/ { print $1 }'))
  [ -z "$work" ] || [ "$force" = true ] || refuse "$path has $work; force: true discards them"
  printf '@drift=commit %.7s → %.7s (%s)\n' "$have" "$want" "$ref"
  [ "$force" != true ] || list_concealed h | lose
  [ -z "$source" ] || may_have_untracked || return 0
  prepare_ssh
  preview
  files=$(list_in_the_way)
  [ -z "$files" ] || [ "$force" = true ] ||
    refuse "$ref would overwrite $(printf '%s\n' "$files" | name_some), which git does not track in $path: move that away, or force: true backs it up" 'free paths'
  printf '%s\n' "$files" | lose
  [ "$submodules" = false ] || [ "$have" = none ] || lose_in_submodules
}

check_removal() {
  work=$(describe_work normal HEAD --branches refs/stash)
  files=$(list_files --untracked-files=normal --ignored && list_concealed hSs)
  commits=''
  if has_commits HEAD --branches refs/stash || has_other_commits; then commits=.git; fi
  if [ "$force" != true ]; then
    [ -z "$work" ] || refuse "$path has $work; force: true removes it all the same"
    [ -z "$commits" ] || refuse "$path has local commits under a tag or in a submodule; force: true backs them up and removes it"
    [ -z "$files" ] ||
      refuse "$path has $(printf '%s\n' "$files" | name_some), which git does not track; force: true backs that up and removes it"
    [ ! -d "$path/.git/worktrees" ] || refuse "$path holds the repository of other worktrees; force: true backs that up and removes it"
  fi
  [ ! -d "$path/.git/worktrees" ] || commits=.git
  printf '%s\n' "$files" "$commits" | lose
}

remove() {
  find "$path/" -xdev -mindepth 1 -delete
  rmdir "$path" 2>/dev/null || true
}

# free_names retires the refs of a former url, and those in the way of the new ref.
free_names() {
  make_scratch
  list_refs_in_the_way >"$scratch/names"
  [ "$origin" = "$url" ] || { save_refs; list_foreign_refs >>"$scratch/names"; }
  [ -s "$scratch/names" ] || return 0
  [ "$have" = none ] || here update-ref --no-deref HEAD "$have"
  sort -u "$scratch/names" | retire
}

update() {
  resolve
  branch=${SETTLE_PROP_branch-$branch} # of an undo
  prepare_ssh
  if [ -e "$path/.git" ]; then free_names; else git -c init.defaultBranch=main init -q "$path"; fi
  fetch "$path"
  set -- --no-overwrite-ignore
  [ "$force" != true ] || set -- --force
  if [ -n "$branch" ]; then here checkout -q "$@" -B "$branch" "$want" --; else here checkout -q "$@" --detach "$want" --; fi
  here update-ref refs/settle/checkout HEAD
  [ "$origin" = "$url" ] || [ -z "${SETTLE_PROP_branch+undo}" ] || restore_refs
  here config remote.origin.url "$url"
  here config remote.origin.fetch >/dev/null || here config remote.origin.fetch "$every_branch"
  [ -z "$branch" ] || here branch -q --set-upstream-to "origin/$branch" 2>/dev/null || true # a checkout by hand may fetch other branches
  [ "$ref" != HEAD ] || [ -z "$branch" ] || here symbolic-ref refs/remotes/origin/HEAD "refs/remotes/origin/$branch"
  [ "$submodules" != false ] && [ -e "$path/.gitmodules" ] || return 0
  [ "$force" = true ] || shift
  here submodule -q sync --recursive
  online -c "$modeless" -C "$path" submodule -q update --init --recursive "$@"
}

main() {
  command -v git >/dev/null || refuse 'git is not installed: install the package git' 'program git'
  origin='' have=none
  if [ -e "$path/.git" ]; then
    origin=$(here config remote.origin.url) || true
    have=$(commit_of HEAD) || have=none
  fi
  case $verb in
  get) get ;;
  set) update ;;
  remove) remove ;;
  esac
}
start "$1" "$path/.git"
