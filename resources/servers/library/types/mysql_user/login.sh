# How an account logs in. MySQL has one plugin for an account. MariaDB has several ways, such as "ed25519 USING '…' OR unix_socket".
# shellcheck shell=sh disable=SC2154 # user.sh and settle set them

# performance_schema and the log of failed statements keep the start of a statement, by default 1024 bytes. So many spaces go before a password.
gap=65536

# read_ways sets has_socket, and for MariaDB ways, in which each way stands after " OR ".
read_ways() {
  ways='' has_socket=false
  case $is_mariadb:$found in
  1:*'` IDENTIFIED BY PASSWORD '*) ways="mysql_native_password USING ${found#*\` IDENTIFIED BY PASSWORD }" ;;
  1:*'` IDENTIFIED VIA '*) ways=${found#*\` IDENTIFIED VIA } ;;
  esac
  ways=${ways%%
*}
  ways=${ways%% REQUIRE *}
  ways=${ways:+ OR ${ways%% WITH *}}
  case $plugin$ways in auth_socket | *' OR unix_socket'*) has_socket=true ;; esac
}

# has_password reports whether the account has a password. MariaDB stores "invalid" for a way that nobody can use.
has_password() {
  if [ "$is_mariadb" = 1 ]; then
    printf %s "$ways" | sed "s/ USING 'invalid'//g" | grep -q " USING '"
  else
    [ "$plugin" != auth_socket ] && [ -n "$stored" ]
  fi
}

is_hash() {
  case $password in \**[!0-9A-F]* | [!*]*) return 1 ;; esac
  [ ${#password} = 41 ]
}

to_hex() { od -An -v -tx1 | tr -d ' \n'; }

# hash_native sets hash to that of mysql_native_password, which is SHA-1 twice.
hash_native() {
  hash=$password
  ! is_hash || return 0
  sum=$(printf %s "$password" | sha1sum) bytes=''
  while [ ${#sum} -gt 3 ]; do
    byte=$((0x${sum%"${sum#??}"})) sum=${sum#??}
    bytes="$bytes\\$((byte / 64))$((byte / 8 % 8))$((byte % 8))"
  done
  # shellcheck disable=SC2059 # the format has the bytes
  hash=\*$(printf "$bytes" | sha1sum | tr a-f A-F)
  hash=${hash%% *}
  [ ${#bytes}:${#hash} = 80:41 ] || fail 'compute the hash of the password: sha1sum has failed' # an empty hash would let anybody in
}

# hash_sha2 HEX sets hash to that of caching_sha2_password in hex, with the rounds and the salt of the given hash.
hash_sha2() {
  hash=$({ printf "SET @password = %${gap}s x'%s', @model = x'%s';\n" '' "$(printf %s "$password" | to_hex)" "$1" && cat "$here/sha2.sql"; } | sql)
  [ ${#hash} = 140 ] || fail 'the server has not computed the hash of the password' # an empty hash would let anybody in
}

# holds CONDITION asks the server.
holds() { [ "$(printf 'SELECT %s;\n' "$1" | sql)" = 1 ]; }

# is_local reports whether a login through the socket finds this account, and has to give its password.
is_local() {
  [ "$SETTLE_PROP_user:$has_socket" != root:true ] &&
    holds "Host = 'localhost' OR Host = '%' AND NOT EXISTS (SELECT 1 FROM mysql.user WHERE User IN ($user, '') AND Host = 'localhost') $row"
}

is_root_on_socket() { holds "USER() = 'root@localhost' AND host = 'localhost' FROM information_schema.processlist WHERE id = CONNECTION_ID()"; }

# logs_in tries the password, for a plugin whose hash only the server can compute.
logs_in() {
  socket=$(echo 'SELECT @@socket' | sql)
  MYSQL_PWD=$password "$client" --no-defaults --socket="$socket" --user="$SETTLE_PROP_user" -e 'DO 0' >/dev/null 2>&1
}

# judge_password sets verdict to same, differs or unknown.
judge_password() {
  verdict=differs
  if [ "$plugin" = caching_sha2_password ] && [ ${#stored} = 140 ]; then
    hash_sha2 "$stored"
    [ "$hash" != "$stored" ] || verdict=same
    return
  fi
  hash_native
  [ "$is_mariadb" = 1 ] || [ "$stored" != "$(printf %s "$hash" | to_hex | tr a-f A-F)" ] || verdict=same
  case $ways in
  *" USING '$hash'"* | *" USING '$password'"*) verdict=same ;;
  *' OR ed25519'* | *' OR parsec'*)
    if is_hash || ! is_local; then
      verdict=unknown
    elif logs_in; then
      verdict=same
    fi
    ;;
  esac
}

judge_login() {
  verdict=same socket_after=${SETTLE_PROP_socket-$has_socket}
  [ -z "$password" ] || [ "$exists" = 0 ] || judge_password
  [ "$verdict" = unknown ] || echo "@$verdict=password"
  # Only the hash of mysql_native_password can be declared again.
  case $verdict:${ways% OR unix_socket} in
  *' OR '*' OR '*) ;;
  "differs: OR mysql_native_password USING '*"*) former=${ways#*\'} && printf '@former=password=%s\n' "${former%%\'*}" ;;
  esac
  echo "socket=$has_socket"
  [ "$is_mariadb" = 1 ] || [ -z "$password" ] || socket_after=false
  if [ "$verdict" = unknown ]; then
    refuse 'the plugin of this account allows no comparison with a password: declare the hash that SHOW CREATE USER prints, or no password'
  elif [ "$is_mariadb:${SETTLE_PROP_socket-}:${password:+set}" = 0:true:set ]; then
    refuse 'MySQL gives an account either a password or the login by socket: declare only one'
  elif [ "$exists:$socket_after:$password" = 0:false: ]; then
    refuse 'a new account needs a password or socket: true, or anybody could log in'
  elif [ "$has_socket:$socket_after:$password" = true:false: ] && [ "${ways#* OR * OR }" = "$ways" ]; then
    refuse 'without the socket the account needs a password, or anybody could log in'
  elif [ "$is_self" = 1 ] && [ "$verdict:$socket_after" != "same:$has_socket" ] && ! { [ "$socket_after" = true ] && is_root_on_socket; }; then
    refuse 'settle logs in as this account, and would lose its access: give root the login by socket (socket: true), or make the change by hand'
  fi
}

# change_login prints the statements that create the account, or change how it logs in.
change_login() {
  verb=ALTER socket_after=${SETTLE_PROP_socket-$has_socket}
  [ "$exists" = 1 ] || verb=CREATE
  case $SETTLE_CHANGED in *password*) ;; *) password='' ;; esac
  if [ "$is_mariadb" = 1 ]; then change_mariadb; else change_mysql; fi
}

change_mysql() {
  if [ -z "$password" ]; then
    [ "$socket_after" = "$has_socket" ] || printf '%s USER %s IDENTIFIED WITH auth_socket;\n' "$verb" "$account"
  elif is_hash || [ "$plugin" = mysql_native_password ]; then
    hash_native
    printf "%s USER %s IDENTIFIED WITH mysql_native_password AS '%s';\n" "$verb" "$account" "$hash"
  else
    hash_sha2 "$(printf "\$A\$005\$%s" "$(head -c 15 /dev/urandom | base64)" | to_hex)"
    printf "%s USER %s IDENTIFIED WITH caching_sha2_password AS x'%s';\n" "$verb" "$account" "$hash"
  fi
}

# SET PASSWORD keeps the plugin and the other ways, and the binary log gets only the hash. The first way has to be the one with a password.
change_mariadb() {
  wanted=$ways
  if [ -n "$password" ]; then
    hash_native
    secret="'$hash'" first=$secret
    if ! is_hash && wants_password; then
      secret=$(printf "%${gap}s PASSWORD(%s)" '' "$(quote "'" "$password")")
      first="PASSWORD('$(head -c 24 /dev/urandom | base64)AAAAaaaa1111----')" # the binary log gets this one
    fi
    case $ways in
    ' OR mysql_'* | ' OR ed25519'* | ' OR parsec'*) ;;
    *' OR mysql_'* | *' OR ed25519'* | *' OR parsec'*)
      wanted=$(printf %s "$ways" | sed -E "s/^(.*)( OR (mysql_[a-z]+_password|ed25519|parsec)( USING '[^']*')?)/\\2\\1/")
      ;;
    *) wanted=" OR mysql_native_password USING $first$ways" ;;
    esac
  fi
  case $has_socket:$socket_after in
  false:true) wanted="$wanted OR unix_socket" ;;
  true:false) wanted=$(printf %s "$wanted" | sed "s/ OR unix_socket\( USING '[^']*'\)*//g") ;;
  esac
  [ "$wanted" = "$ways" ] || printf '%s USER %s IDENTIFIED VIA %s;\n' "$verb" "$account" "${wanted# OR }"
  [ -z "$password" ] || printf 'SET PASSWORD FOR %s = %s;\n' "$account" "$secret"
}

# wants_password reports whether MariaDB takes no hash from here: it has to compute the hash itself, or to check the password's strength.
wants_password() {
  case $ways in *' OR ed25519'* | *' OR parsec'*) return 0 ;; esac
  holds "@@strict_password_validation AND COUNT(*) FROM information_schema.plugins WHERE plugin_type = 'PASSWORD VALIDATION' AND plugin_status = 'ACTIVE'"
}
