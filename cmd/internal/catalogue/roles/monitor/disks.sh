#!/bin/sh
# Fails when a local file system that can be written is over 90 % full, in bytes or in inodes.
# With the argument root it looks only at /, and else at all others.
set -eu
export LC_ALL=C
[ "${1-}" = root ] && which=-xF || which=-vxF
watched=$(findmnt -ln -O rw -o TARGET | grep "$which" /) || :
full=$(df -l -x efivarfs --output=pcent,ipcent,target 2>/dev/null | sed 1d | while read -r bytes inodes target; do
  printf '%s\n' "$watched" | grep -qxF -e "$target" || continue
  case $bytes in 9[1-9]% | 1??%) printf '%s is %s full; ' "$target" "$bytes" ;; esac
  case $inodes in 9[1-9]% | 1??%) printf '%s has used %s of its inodes; ' "$target" "$inodes" ;; esac
done)
[ -z "$full" ] || ! printf '%ssee df -h and df -i\n' "$full"
