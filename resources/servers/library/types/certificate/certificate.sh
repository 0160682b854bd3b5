#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -euf
exec </dev/null
# shellcheck source=../shared/many.sh
. "${0%/*}/many.sh"
path=${SETTLE_PROP_path-} key=${SETTLE_PROP_key-}
mark='settle self-signed' # the organization of the certificates that may be replaced
command -v openssl >/dev/null || { echo "openssl is missing: install the package openssl" >&2 && exit 1; }

refuse() { printf '@refuse=%s\n' "$1" && exit; }
field() { printf '%s\n' "$text" | sed -n "$1"; }
is_address() { case $1 in *:*) true ;; *[!0-9.]*) false ;; *) true ;; esac }

# openssl prints an IPv6 address in its own spelling, so the declared ones are tried against the certificate.
list_names() {
  all=$(field '/^ *\(DNS\|IP Address\):/ { s/^ *//; s/, /\n/g; p; }' | sed 's/^DNS://; s/^IP Address://')
  case $all$SETTLE_PROP_names in *:*) ;; *) echo "$all" && return ;; esac
  matching=$(for name in $(echo "$SETTLE_PROP_names" | grep :); do
    openssl x509 -in "$path" -noout -checkip "$name" | grep -q NOT || echo "$name"
  done)
  [ "$(echo "$matching" | grep -c :)" != "$(echo "$all" | grep -c :)" ] || all=$(echo "$all" | sed /:/d && echo "$matching")
  echo "$all"
}

describe_key() {
  public=$(openssl pkey -in "$key" -passin pass: -pubout 2>&1) || refuse "$key holds no private key that settle can read without a passphrase"
  case $public in *MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQ*) kind=ec ;; *) kind=rsa ;; esac # the header of a key on P-256
  [ "${SETTLE_PROP_key_type-$kind}" = $kind ] || refuse "$key is no $SETTLE_PROP_key_type key, and a key is never replaced: remove it first"
  if [ -n "${SETTLE_PROP_key_bits-}" ]; then
    openssl pkey -in "$key" -noout -text_pub | grep -qF "($SETTLE_PROP_key_bits bit" ||
      refuse "$key does not have $SETTLE_PROP_key_bits bits, and a key is never replaced: remove it first"
  fi
  stat -Lc '%U %u %G %g %A' "$key" | {
    read -r owner uid group gid mode
    [ "${SETTLE_PROP_owner-}" != "$uid" ] || owner=$uid
    [ "${SETTLE_PROP_group-}" != "$gid" ] || group=$gid
    printf 'key_type=%s\nowner=%s\ngroup=%s\n' $kind "$owner" "$group"
    case $mode:${SETTLE_PROP_group-} in
    ???????r*) echo "@drift=every user can read the key" ;;
    ????-?????:?*) echo "@drift=its group cannot read the key" ;;
    esac
  }
}

# check_account PROPERTY DATABASE KIND NAME refuses an owner or a group that does not exist.
check_account() {
  case $4 in
  *[!0-9]*) getent "$2" -- "$4" >/dev/null || printf '@refuse=the %s %s does not exist: declare it, or correct %s\n@waits=%s %s\n' "$3" "$4" "$1" "$3" "$4" ;;
  esac
}

# is_shut_out USER[:GROUP] asks the kernel, which also knows the ACLs. chroot exits with 125 when it cannot ask.
# The test of the shell is used, because that of uutils ignores supplementary groups.
is_shut_out() {
  # shellcheck disable=SC2016 # the text is for the inner shell
  chroot --userspec="$1" / sh -c 'test -x "$1"' sh "$directory" 2>/dev/null
  [ $? = 1 ]
}

is_group_shut_out() {
  is_shut_out "65534:$1" || return 1
  members=$(getent group -- "$1" | cut -d : -f 1,4 | tr :, '  ') # with the user of its name
  for member in $members; do
    ! id -- "$member" >/dev/null 2>&1 || is_shut_out "$member" || return 1
  done
}

# check_access says when a directory keeps the owner or the group from the key, as Debian's /etc/ssl/private does.
# That may be meant: a service can read the key as root, or get a group from its unit.
check_access() {
  directory=${key%/*}
  while [ -n "$directory" ] && [ ! -d "$directory" ]; do directory=${directory%/*}; done
  [ "$USER" = root ] && [ -n "$directory" ] || return 0
  advice="cannot enter $directory, so it cannot read the key: set key to a path in another directory"
  case ${SETTLE_PROP_owner:-root} in
  root | 0) ;;
  *) ! is_shut_out "$SETTLE_PROP_owner" || printf '@unmet=the user %s %s\n' "$SETTLE_PROP_owner" "$advice" ;;
  esac
  case ${SETTLE_PROP_group:-root} in
  root | 0) ;;
  *) ! is_group_shut_out "$SETTLE_PROP_group" || printf '@warning=the group %s %s\n' "$SETTLE_PROP_group" "$advice" ;;
  esac
}

# read_date NAME prints a date of the certificate in seconds, and ends its subshell.
read_date() {
  rest=${text#*"$1="}
  exec date -ud "${rest%%GMT*}GMT" +%s
}

# judge: sets "stale" to the reason for a new certificate, or to nothing.
judge() {
  text=$(openssl x509 -in "$path" -noout -subject -dates -ext subjectAltName -pubkey 2>&1) || refuse "$path holds no certificate: move it away"
  end=$(read_date notAfter) names=$(list_names) stale=
  days=$(((end - $(read_date notBefore) + 43200) / 86400))
  if [ ! -e "$key" ] || [ "$(field '/^-----BEGIN PUBLIC/,/^-----END PUBLIC/p')" != "$public" ]; then
    stale="it does not belong to the key $key"
  elif [ $((end - $(date +%s))) -lt $((SETTLE_PROP_renew_days * 86400)) ]; then
    stale="it ends on $(date -ud "@$end" +%F)"
  fi
}

get() {
  public=
  check_account owner passwd user "${SETTLE_PROP_owner-}"
  check_account group group group "${SETTLE_PROP_group-}"
  check_access
  if [ -e "$key" ]; then describe_key; else printf '@same=%s\n' key_type owner group; fi
  [ -e "$path" ] || [ -L "$path" ] || { echo ensure=absent && return; }
  printf '%s\n' ensure=present '@lasting=it changes a certificate or its key'
  judge
  if is_ours; then
    printf 'days=%s\nnames=\n' $days
    for name in $names; do echo "names=$name"; done
    [ -z "$stale" ] || printf '@drift=%s\n' "$stale"
    return
  fi
  for name in $SETTLE_PROP_names; do
    echo "$names" | grep -qixF -e "$name" -e "*.${name#*.}" || stale="it is not for $name"
  done
  [ -z "$stale" ] || refuse "settle did not make $path, and $stale: renew it, or move it away"
  printf '@same=%s\n' names days
}

is_ours() { case ${text%%notBefore=*} in *"$mark"*) true ;; *) false ;; esac }

make_key() {
  mkdir -p "${key%/*}"
  case ${SETTLE_PROP_key_type-rsa} in
  ec) set -- EC -pkeyopt ec_paramgen_curve:P-256 ;;
  rsa) set -- RSA -pkeyopt "rsa_keygen_bits:${SETTLE_PROP_key_bits:-2048}" ;;
  esac
  (umask 077 && openssl genpkey -algorithm "$@" -out "$key.settle-new" 2>/dev/null)
  mv "$key.settle-new" "$key"
}

make_certificate() {
  alternatives=
  for name in $SETTLE_PROP_names; do
    if is_address "$name"; then alternatives=$alternatives,IP:$name; else alternatives=$alternatives,DNS:$name; fi
  done
  mkdir -p "${path%/*}"
  # The system's configuration would make it an authority, which browsers refuse for a server.
  printf '[req]\ndistinguished_name = req\n' | openssl req -x509 -new -config /dev/stdin -key "$key" -days "$SETTLE_PROP_days" \
    -subj "/O=$mark/CN=$(echo "$SETTLE_PROP_names" | head -n 1 | cut -c 1-64)" -addext "subjectAltName=${alternatives#,}" \
    -addext basicConstraints=critical,CA:FALSE -addext subjectKeyIdentifier=hash -out "$path.settle-new"
  chmod 644 "$path.settle-new"
  mv "$path.settle-new" "$path"
}

each() {
  path=$SETTLE_PROP_path key=$SETTLE_PROP_key
  answer "$1" get
}

case $1 in
get) get ;;
get_many) eval "$SETTLE_EACH" ;;
set)
  [ -e "$key" ] || make_key
  chmod o= "$key"
  [ -z "${SETTLE_PROP_owner-}" ] || chown -- "$SETTLE_PROP_owner" "$key"
  [ -z "${SETTLE_PROP_group-}" ] || { chgrp -- "$SETTLE_PROP_group" "$key" && chmod g+r "$key"; }
  if [ -e "$path" ]; then
    describe_key >/dev/null
    judge
    is_ours || exit 0
    [ -n "$stale" ] || echo "$SETTLE_CHANGED" | grep -qx -e names -e days || exit 0
  fi
  make_certificate
  ;;
esac
