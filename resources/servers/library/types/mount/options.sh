# shellcheck shell=sh disable=SC2154,SC2034 # mount.sh shares its variables
# Lists of mount options, and how those of the live mount become the declared ones.
# The loops split at commas: mount.sh sets IFS.

has() { case ,$1, in *,"$2",*) true ;; *) false ;; esac }

# subtract LIST OTHER: sets $left to the options that OTHER lacks.
subtract() {
  left=
  for word in $1; do has "$2" "$word" || left=${left:+$left,}$word; done
}

# intersect LIST OTHER: sets $left to the options that OTHER has too.
intersect() { subtract "$1" "$2" && subtract "$1" "$left"; }

# parse LIST: sets $flags to the flags that result, $specific to the options for the file system,
# and $hints to those for mount and systemd. Defaults are left out.
parse() {
  flags='' specific='' hints=''
  for option in $1; do
    case $option in
    '' | defaults | sw | auto | async | nouser | relatime) ;;
    ro | nosuid | nodev | noexec | noatime | strictatime | nodiratime | nosymfollow) flags=$flags,$option ;;
    rw) subtract "$flags" ro && flags=$left ;;
    suid | dev | exec | atime | diratime | symfollow) subtract "$flags" "no$option" && flags=$left ;;
    user | users) flags=$flags,nosuid,nodev,noexec hints=$hints,$option ;;
    owner | group) flags=$flags,nosuid,nodev hints=$hints,$option ;;
    noauto | nofail | _netdev | bind | rbind | loop | [xX]-* | comment=*) hints=$hints,$option ;;
    *) specific=${specific:+$specific,}$option ;;
    esac
  done
}

is_same_set() { subtract "$1" "$2" && [ -z "$left" ] && subtract "$2" "$1" && [ -z "$left" ]; }

# is_same_options LIST: whether it means what the declared options mean.
is_same_options() {
  parse "$1" && set -- "$flags,$specific,$hints"
  parse "$options" && is_same_set "$1" "$flags,$specific,$hints"
}

# is_writable: whether the mount is to be writable, which is the default where the source allows it.
is_writable() {
  parse "$options"
  ! has "$flags" ro || return
  ! is_bind || [ -w "$source" ] || return
  case $live_fstype in iso9660 | udf | squashfs | erofs | cramfs) false ;; esac
}

# compare_flags: sets $missing to the declared flags that the live mount lacks, and $surplus to those
# that only it has. $inherited has those that a bind mount gets from its source.
compare_flags() {
  now=$live_flags inherited='' missing=''
  has "$now" relatime || has "$now" noatime || now=$now,strictatime
  ! has "$live_options" ro || now=$now,ro
  parse "$now" && now=$flags
  if has "$now" ro && is_writable; then missing=rw; fi
  parse "$options"
  for flag in ro nosuid nodev noexec noatime strictatime nodiratime nosymfollow; do
    ! has "$flags" $flag || has "$now" $flag || missing=${missing:+$missing,}$flag
  done
  subtract "$now" "$flags,ro" && surplus=$left
  if [ -n "$surplus" ] && is_bind; then
    # A directory that is bound to itself would show its own flags.
    if [ "$source" = "$point" ]; then origin=${point%/*}/; else origin=$source; fi
    inherited=$(findmnt -n -o VFS-OPTIONS -T "$origin" | tail -n 1)
    has "$inherited" relatime || has "$inherited" noatime || inherited=$inherited,strictatime
    parse "$inherited,$options" && intersect "$surplus" "$flags" && inherited=$left
    subtract "$surplus" "$inherited" && surplus=$left
  fi
  # These choose flags of their own.
  case $live_fstype in fuse* | zfs) surplus= ;; esac
  if is_early_mount; then
    parse "$stored_options" && intersect "$surplus" "$flags" && surplus=$left
  fi
}

# list_unshown LIST: sets $unshown to the options for the file system that the kernel does not show.
list_unshown() {
  unshown=
  for option in $1; do
    shown=$option
    case $live_fstype:$option in
    tmpfs:size=*) spell_size "${option#size=}" ;;
    tmpfs:mode=1777 | tmpfs:[ug]id=0 | *:shared | *:rshared | *:private | *:rprivate | *:slave | *:rslave) continue ;;
    tmpfs:mode=0???) shown=mode=${option#mode=0} ;;
    esac
    has "$live_options" "$shown" || unshown=${unshown:+$unshown,}$option
  done
}

# spell_size SIZE: sets $shown to the size of a tmpfs as the kernel prints it, or to "" if that is not certain.
spell_size() {
  number=${1%[kKmMgG]} shown=
  case $number in '' | 0* | *[!0-9]*) return 0 ;; esac
  case $1 in *[kK]) ;; *[mM]) number=$((number * 1024)) ;; *[gG]) number=$((number * 1048576)) ;; *) return 0 ;; esac
  [ $((number % 64)) != 0 ] || shown=size=${number}k # it rounds to pages, which have up to 64k
}

# has_other_size: whether a tmpfs shows another size than the declared one.
has_other_size() {
  case $live_fstype:,$options in tmpfs:*,size=*) ;; *) return 1 ;; esac
  size=,$options && size=${size##*,size=} && spell_size "${size%%,*}"
  # The kernel does not show the default size.
  case ,$live_options in *,size=*) [ -n "$shown" ] && ! has "$live_options" "$shown" ;; *) false ;; esac
}

# remount: gives the live mount the declared options. The kernel keeps much of what a remount does not name.
remount() {
  parse "$stored_options" && former=$specific
  parse "$options" && declared=$specific
  subtract "$former" "$declared" && dropped=$left
  subtract "$declared" "$former" && added=$left
  [ "$entries" != 0 ] || { list_unshown "$added" && added=$unshown; }
  [ -n "$missing$surplus$dropped$added" ] || has_other_size || return 0

  list=remount
  case $live_fstype:,$dropped in tmpfs:*,size=*) list=$list,size=50% ;; esac
  for option in $inherited $options; do
    if [ "$option" = rbind ]; then list=$list,bind; else list=$list,$option; fi
  done
  for flag in $surplus; do
    case $flag in strictatime) list=$list,nostrictatime ;; *) list=$list,${flag#no} ;; esac
  done
  case $surplus in *atime*) has "$list" noatime || has "$list" strictatime || list=$list,relatime ;; esac
  ! has "$missing" rw || list=$list,rw
  # Given both source and target, mount leaves the old options of fstab out.
  run mount -o "$list" --source "$source" --target "$point" || fail "$reason If the options are right, unmount it and apply again"
  is_bind || finish_remount
}

# finish_remount: does what tmpfs does only for a new mount, and names what else the kernel has not taken.
finish_remount() {
  read_state
  if [ "$live_fstype" = tmpfs ]; then
    for option in $dropped; do
      case $option in mode=*) chmod 1777 "$point" ;; uid=*) chown 0 "$point" ;; gid=*) chgrp 0 "$point" ;; esac
    done
    for option in $added; do
      case $option in mode=*) chmod "0${option#*=}" "$point" ;; uid=*) chown "${option#*=}" "$point" ;; gid=*) chgrp "${option#*=}" "$point" ;; esac
    done
  fi
  list_unshown "$added"
  for option in $dropped; do
    case ,$declared in *,"${option%%=*}"=*) continue ;; esac
    case ,$live_options, in *,"${option%%=*}"[,=]*) unshown=${unshown:+$unshown,}$option ;; esac
  done
  for option in $unshown; do
    case $live_fstype:$option in tmpfs:mode=* | tmpfs:[ug]id=* | tmpfs:size=*) continue ;; esac
    # A value may be a password.
    printf '@note=the kernel does not show the change of %s: it may take effect only when %s is mounted again\n' "${option%%=*}" "$point"
  done
}
