#!/bin/bash
# The checks and alerts for the firewall, sshd and fail2ban. $1 names the question.
# On a fault, the script prints what to do, and exits 1.
set -eu
export LC_ALL=C
declare -A sshd # its settings, in lower case
# sshd -T needs a port if a block matches LocalPort. No block names this port.
outside_blocks=lport=1

fail() {
  echo "$*"
  exit 1
}

ufw_is_on() {
  # After iptables -F, ufw still calls itself active.
  /usr/sbin/iptables -w -S INPUT | grep -q ufw-before-input || return 1
  /usr/sbin/ufw status | grep -qx 'Status: active'
}

test_firewall() {
  ufw_is_on || fail "ufw is off; run settle apply"
  for tables in iptables ip6tables; do
    rules=$(/usr/sbin/$tables -w -S 2>/dev/null) || continue # the kernel may lack IPv6
    if echo "$rules" | grep -qxE -e '-A ufw6?-user-input -j ACCEPT'; then
      fail "a rule of ufw allows all ports; see ufw status numbered, and delete it"
    fi
    if echo "$rules" | grep -qx -e '-P INPUT ACCEPT'; then
      fail "$tables allows all ports; run ufw reload, and settle apply"
    fi
  done
}

# ask_sshd CONNECTION gets the settings that sshd would use for a connection, such as lport=22,user=ana.
ask_sshd() {
  answer=$(/usr/sbin/sshd -T -C "$1") || return
  while read -r key value; do
    sshd[$key]=$value
  done <<<"${answer,,}"
}

# A question is only a second factor, unless a list of AuthenticationMethods has it alone.
question_is_enough() {
  alone=' (any|keyboard-interactive[^, ]*) '
  [[ ${sshd[kbdinteractiveauthentication]} == yes && " ${sshd[authenticationmethods]} " =~ $alone ]]
}

takes_passwords() {
  [ "${sshd[passwordauthentication]}" = yes ] || question_is_enough
}

test_keys_only() {
  port=$1
  root_login=$2
  advice="see whether /etc/ssh/sshd_config includes sshd_config.d first, and the files there"
  ask_sshd "lport=$port"
  if [ "${sshd[passwordauthentication]}" = yes ]; then
    fail "sshd does not refuse passwords; $advice"
  fi
  if question_is_enough; then
    fail "sshd asks for passwords through KbdInteractiveAuthentication; $advice"
  fi
  if [ "$root_login" != true ] && [ "${sshd[permitrootlogin]}" != no ]; then
    fail "sshd lets root log in; $advice"
  fi
}

# A locked account has "!" or "*" in place of a password.
list_accounts_with_password() {
  getent shadow | grep -v '^[^:]*:[!*]' | cut -d: -f1
}

# ListenAddress may name a port that Port does not.
list_ports() {
  /usr/sbin/sshd -T -C $outside_blocks | sed -n 's/^listenaddress .*:\([0-9]*\).*/\1/p' | sort -u
}

# test_account ACCOUNT ADDRESS PORT asks sshd how it would treat a stranger who knows the password.
test_account() {
  ask_sshd "user=$1,laddr=$2,lport=$3,addr=192.0.2.1,host=192.0.2.1"
  if takes_passwords; then
    fail "a Match block of sshd allows passwords for $1 on $2 port $3;" \
      "correct it and run systemctl reload ssh, or give baseline match_passwords: true"
  fi
}

test_passwords() {
  # The check keys_only tells of a fault outside the Match blocks.
  ask_sshd $outside_blocks 2>/dev/null || return 0
  if takes_passwords; then
    return 0
  fi
  accounts=$(list_accounts_with_password)
  for port in $(list_ports); do
    for address in $(hostname -I) 127.0.0.1; do
      for account in $accounts; do
        test_account "$account" "$address" "$port"
      done
    done
  done
}

# Prints a process that listens on a TCP port. systemd, with the pid 1, may do so for sshd.
find_listener() {
  ss -Hltnp "sport = :$1" |
    grep -v ',pid=1,' |
    sed -n 's/.*users:(("\([^"]*\)",pid=\([0-9]*\).*/\1 (pid \2)/p' |
    head -n 1
}

test_port() {
  port=$1
  if systemctl -q is-active ssh; then
    return 0
  fi
  listener=$(find_listener "$port")
  if [ -n "$listener" ]; then
    fail "sshd cannot start, because $listener has port $port; stop that program, or change ssh_port"
  fi
}

case $1 in
firewall) test_firewall ;;
keys_only) test_keys_only "$2" "$3" ;;
passwords) test_passwords ;;
port) test_port "$2" ;;
jails | never_ban) exec /usr/local/lib/settle-alert-fail2ban "$@" ;;
*) fail "unknown question: $1" ;;
esac
