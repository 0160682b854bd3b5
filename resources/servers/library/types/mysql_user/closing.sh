# settle locks an account that has left the manifest, by passing closed=true, and unlocks it when it is declared again.
# A lock that somebody has set by hand has to stay, also if the state is lost. So settle marks its own lock on the server:
# it adds $mark to password_lifetime, which is -1 for the server's default, 0 for never, or a number of days.
# shellcheck shell=sh disable=SC2154 # user.sh and settle set them
mark=50001

# select_lock prints two columns for a query of mysql.user: whether the account is locked, and the lifetime.
# MariaDB runs only the first comment of each column, and MySQL only the second.
select_lock() {
  own="FROM mysql.global_priv ${row#FROM mysql.user }"
  printf %s "/*M!100403 (SELECT COUNT(*) $own AND JSON_EXTRACT(Priv, '\$.account_locked') = 'true') + */
  /*!50706 IFNULL(MAX(account_locked = 'Y'), 0) + */ 0,
  /*M!100403 IFNULL((SELECT CAST(JSON_VALUE(Priv, '\$.password_lifetime') AS SIGNED) $own), -1) + */
  /*!50706 IFNULL(MAX(CAST(password_lifetime AS SIGNED)), -1) + */ 0"
}

is_marked() { [ "$is_locked" = 1 ] && [ "$lifetime" -ge $((mark - 1)) ]; }

needs_lock() { [ "${SETTLE_PROP_closed-}" = true ] && [ "$exists:$is_locked" = 1:0 ]; }

needs_unlock() { [ "${SETTLE_PROP_closed-}" != true ] && is_marked; }

# print_objects names the account, and before a lock also the accounts of the same user whose host pattern covers its
# host. The server picks the most specific account even if it is locked, so their logins from that host would end too.
print_objects() {
  printf '@object=%s@%s\n' "$SETTLE_PROP_user" "$SETTLE_PROP_host"
  needs_lock || return 0
  covers="LOWER($(quote "'" "$SETTLE_PROP_host")) LIKE Host"
  case $SETTLE_PROP_host in
  localhost | 127.0.0.1 | ::1) covers="'localhost' LIKE Host OR '127.0.0.1' LIKE Host OR Host = '::1'" ;;
  esac
  printf '%s\n' "SELECT CONCAT('@object=', User, '@', Host) FROM mysql.user WHERE User = $user AND ($covers);" | sql
}

judge_lock() {
  print_objects
  if needs_lock && [ "$is_self" = 1 ]; then
    refuse 'settle logs in as this account, and would lose its access'
  elif needs_lock; then
    printf '@drift=it can log in\n@former=closed=false\n'
  elif needs_unlock; then
    printf '@drift=it was locked when it left the manifest\n@former=closed=true\n'
  fi
}

# change_lock prints the statement that locks or unlocks the account.
change_lock() {
  if needs_lock; then
    printf 'ALTER USER %s PASSWORD EXPIRE INTERVAL %s DAY ACCOUNT LOCK;\n' "$account" $((mark + (lifetime < 15000 ? lifetime : 0)))
  elif needs_unlock; then
    case $((lifetime - mark)) in
    -1) expiry=DEFAULT ;;
    0) expiry=NEVER ;;
    *) expiry="INTERVAL $((lifetime - mark)) DAY" ;;
    esac
    printf 'ALTER USER %s PASSWORD EXPIRE %s ACCOUNT UNLOCK;\n' "$account" "$expiry"
  fi
}
