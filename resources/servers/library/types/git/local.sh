# What only the checkout has. Lists have a path in each line, relative to the checkout.
# shellcheck shell=sh disable=SC2154,SC2030,SC2031 # the files of the program share their variables

# list_submodules PREFIX prints "present PATH" or "missing PATH" for the submodules at any depth.
list_submodules() {
  [ -e "$path/$1.gitmodules" ] || return 0
  git config -z -f "$path/$1.gitmodules" --get-regexp '^submodule\..*\.path$' | tr '\0' '\n' | while read -r key && IFS= read -r name; do
    if [ -e "$path/$1$name/.git" ]; then
      printf 'present %s\n' "$1$name"
      (list_submodules "$1$name/")
    elif git -C "$path/$1" ls-files -s -- "$name" | grep -q ^160000 &&
      [ "$(git -C "$path/$1" config "${key%path}update" || git config -f "$path/$1.gitmodules" "${key%path}update")" != none ]; then
      printf 'missing %s\n' "$1$name"
    fi
  done
}

# list_prefixes prints an empty line for the checkout, and "PATH/" for each of its submodules.
list_prefixes() { echo && list_submodules '' | sed -n 's,^present \(.*\),\1/,p'; }

# list_files OPTION… prints the files to which git status gives a state, also in the submodules.
list_files() {
  list_prefixes | while IFS= read -r prefix; do
    git -c "$modeless" -C "$path/$prefix" status --porcelain -z --no-renames --ignore-submodules=all "$@" | tr '\0' '\n' | while IFS= read -r line; do
      line=${line#???}
      case /$line in */__pycache__/*) ;; *) printf '%s\n' "$prefix${line%/}" ;; esac
    done
  done
}

# list_concealed LETTERS prints the edited files that git status skips: h is assume-unchanged, S is skip-worktree, and s is both.
list_concealed() {
  list_prefixes | while IFS= read -r prefix; do
    git -C "$path/$prefix" ls-files -z -v | tr '\0' '\n' | sed -n "s/^[$1] //p" | while IFS= read -r name; do
      [ -f "$path/$prefix$name" ] || continue
      [ "$(git -C "$path/$prefix" hash-object -- "$name")" = "$(git -C "$path/$prefix" rev-parse ":0:$name")" ] || printf '%s\n' "$prefix$name"
    done
  done
}

# list_in_the_way prints what git does not track, and a checkout of want would overwrite.
list_in_the_way() {
  git -C "$ahead" diff-tree -r -z --name-only --ignore-submodules --diff-filter=A "$(commit_of HEAD || here hash-object -t tree /dev/null)" "$want" |
    tr '\0' '\n' | while IFS= read -r added; do
    name=$added
    while [ ! -e "$path/$name" ] && [ ! -L "$path/$name" ] && [ "$name" != "${name%/*}" ]; do name=${name%/*}; done
    if [ -d "$path/$name" ] && [ ! -L "$path/$name" ]; then
      [ "$name" != "$added" ] || here --literal-pathspecs ls-files -z --others -- "$name" | tr '\0' '\n'
    elif [ -e "$path/$name" ] || [ -L "$path/$name" ]; then
      here --literal-pathspecs ls-files --error-unmatch -- "$name" >/dev/null 2>&1 || printf '%s\n' "$name"
    fi
  done | sort -u
}

# lose_in_submodules has settle back up the untracked files that the new commits of submodules would overwrite.
# shellcheck disable=SC2034 # each subshell takes a submodule for the checkout
lose_in_submodules() {
  git -c core.quotePath=false -C "$ahead" diff-tree -r --diff-filter=M "$have" "$want" | grep '^:160000' | while read -r _ _ _ commit _ name; do
    [ ! -e "$path/$name/.git" ] || (
      path=$path/$name want=$commit source='' branch='' scratch=''
      have=$(commit_of HEAD) && url=$(here config remote.origin.url) && may_have_untracked || exit 0
      preview >/dev/null
      list_in_the_way | lose
      lose_in_submodules
    ) 2>/dev/null || true # if the commit cannot be fetched, set says why
  done
}

may_have_untracked() { [ -e "$path/.gitmodules" ] || [ -n "$(here ls-files --others --directory)" ]; }

# has_commits COMMIT… tells whether any of their history is only in this checkout.
has_commits() { [ -n "$(here rev-list -1 --ignore-missing "$@" --not --remotes --tags --glob='refs/settle/*' --)" ]; }

# has_other_commits tells whether only a tag or a submodule holds local commits. The reflog tells a local tag from a fetched tag.
has_other_commits() {
  list_prefixes | while IFS= read -r prefix; do (
    path=$path/$prefix
    made=$(here log -g --format=%H --grep-reflog=^commit HEAD -- 2>/dev/null) || true
    if has_commits --branches refs/stash || { [ -n "$made" ] && here rev-list --tags --not --remotes | grep -qF "$made"; }; then echo yes; fi
  ); done | grep -q yes
}

# describe_work UNTRACKED COMMIT… names the changes or commits that only this checkout has.
describe_work() {
  case $submodules:$SETTLE_PROP_ensure in false:present) ignored=all ;; *) ignored=untracked ;; esac
  changes=$(here status --porcelain --ignore-submodules=$ignored --untracked-files="$1")
  shift
  if [ -n "$changes" ]; then
    printf 'local changes in %s\n' "$(printf '%s\n' "$changes" | cut -c 4- | name_some)"
  elif [ $# -gt 0 ] && has_commits "$@"; then
    echo 'local commits'
  fi
}

# lose reads a list, and has settle back up its files.
lose() {
  while IFS= read -r name; do
    if [ -n "$name" ] && { [ -e "$path/$name" ] || [ -L "$path/$name" ]; }; then printf '@loses=%s\n' "$path/${name%/}"; fi
  done
}
