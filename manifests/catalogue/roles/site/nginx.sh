#!/bin/sh
# Usage: nginx.sh QUESTION [PORT...]
# Answers a question about the whole of nginx. Each site asks it, with its own ports.
set -eu

fail() {
  echo "$*"
  exit 1
}

check_ports() {
  for port in "$@"; do
    holder=$(/usr/local/lib/settle-port-holder "$port")
    case $holder in
    '' | 'nginx '*) ;;
    *) fail "nginx needs port $port, but $holder has it; stop and disable that program, or give it another port" ;;
    esac
  done
}

# After a failed reload the sites still answer, but nginx would not survive a restart.
check_reloaded() {
  if ! systemctl --quiet is-active nginx; then
    check_ports "$@"
    fail "nginx is not running; see systemctl status nginx"
  fi
  if [ "$(systemctl show --value --property ReloadResult nginx)" != success ]; then
    fail "the last reload of nginx has failed: correct the cause, and run systemctl reload nginx"
  fi
}

check_starts() {
  if output=$(/usr/sbin/nginx -t -q 2>&1); then
    return
  fi
  error=$(printf '%s\n' "$output" | sed -n 's/.*\[emerg\] \([0-9#]*: \)\{0,1\}//p' | head -n 1)
  fail "nginx would not start again: $error"
}

# certbot needs port 80 for a standalone certificate, and the role has given that port to nginx.
# The role letsencrypt tells only of the certificates that the manifest declares.
check_standalone() {
  ten_days=864000
  for renewal in /etc/letsencrypt/renewal/*.conf; do
    name=$(basename "$renewal" .conf)
    certificate=/etc/letsencrypt/live/$name/cert.pem
    grep -qsx 'authenticator = standalone' "$renewal" || continue
    if ! openssl x509 -in "$certificate" -noout -checkend $ten_days >/dev/null 2>&1; then
      fail "certbot has not renewed $name, which has less than ten days left;" \
        "see journalctl -u certbot. The role letsencrypt can renew it through nginx, if certbot has no pre-hook"
    fi
  done
}

question=$1
shift
case $question in
ports) check_ports "$@" ;;
reloaded) check_reloaded "$@" ;;
starts) check_starts ;;
standalone) check_standalone ;;
esac
