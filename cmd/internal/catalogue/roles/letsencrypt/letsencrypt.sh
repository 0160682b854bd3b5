#!/bin/sh
# Compares certbot's certificate with the declared one, and requests it. certbot.timer renews it.
# shellcheck disable=SC2154 # settle sets the properties
set -euf
name=$SETTLE_PROP_name aliases=${SETTLE_PROP_aliases-} webroot=$SETTLE_PROP_webroot
domains=$(printf '%s\n' "$name" "$aliases" | grep . | sort -u)
live=/etc/letsencrypt/live/$name
renewal=/etc/letsencrypt/renewal/$name.conf
managed=/etc/letsencrypt/renewal/$name.settle # tells our certificate from one that was made by hand
failure=/var/lib/letsencrypt/$name.failed
hook=/etc/letsencrypt/renewal-hooks/deploy/reload-$name
staging=https://acme-staging-v02.api.letsencrypt.org/directory

fail() { printf '%s\n' "$*" >&2 && exit 1; }
# openssl would take a tenth of a second to load the authorities, which it does not need here.
read_certificate() { SSL_CERT_FILE=/dev/null openssl x509 -in "$live/cert.pem" -noout "$@"; }
read_setting() { [ ! -f "$2" ] || sed -n "s/^$1 *= *\([^ ,]*\).*/\1/p" "$2"; }
is_valid_for() { read_certificate -checkend $(($1 * 86400)) >/dev/null 2>&1; }
find_obstacle() { sh "${0%/*}/renewable.sh" "$name" "$SETTLE_PROP_webroot"; }
list_domains() { read_certificate -ext subjectAltName | grep -o 'DNS:[^,]*' | cut -c5- | sort -u; }

read_webroot() {
  case $(read_setting authenticator "$renewal") in
  standalone) echo none ;;
  webroot) read_setting webroot_path "$renewal" ;;
  esac
}

list_pre_hooks() {
  find -L /etc/letsencrypt/renewal-hooks/pre -maxdepth 1 -type f -executable -exec cat {} + 2>/dev/null || true
  grep -hs '^pre[-_]hook' "$renewal" /etc/letsencrypt/cli.ini || true
}

# A standalone certificate whose hook stops nginx renews as it is.
is_behind_site() {
  [ "$SETTLE_PROP_webroot" = none ] && grep -rqs --include='site-*.conf' 'root /var/lib/acme-challenge' /etc/nginx/conf.d || return
  [ "$(read_webroot)" != none ] || ! list_pre_hooks | grep -qE '^[^#]*(stop.*nginx|nginx.*stop)'
}

choose_server() {
  # An undo must not bring a certificate of staging back.
  if [ -n "${SETTLE_UNDOING-}" ] && read_setting server "$renewal" | grep .; then return; fi
  case $SETTLE_PROP_authority in
  default)
    for file in ~/.config/letsencrypt/cli.ini /etc/letsencrypt/cli.ini; do
      if read_setting server "$file" | grep .; then return; fi
    done
    echo https://acme-v02.api.letsencrypt.org/directory
    ;;
  staging) echo $staging ;;
  *) echo "$SETTLE_PROP_authority" ;;
  esac
}

list_certified() { [ -z "$certified" ] || printf '%s\n' "$certified"; }

describe() {
  echo ensure=present
  # certbot would store each new certificate under another name.
  [ -n "$(read_setting authenticator "$renewal")" ] || { echo "@refuse=$(find_obstacle)" && return; }
  certified=$(list_domains)
  if [ "$certified" = "$domains" ]; then echo @same=aliases; else
    echo aliases= && list_certified | grep -vxF "$name" | sed s/^/aliases=/
  fi
  # An undo keeps the webroot, because the former way to renew may be one that this role lacks.
  if [ -n "${SETTLE_UNDOING-}" ] || [ "$(read_webroot)" = "$webroot" ]; then
    echo @same=webroot
    obstacle=$(find_obstacle) || echo "@alert=$obstacle"
  elif [ "$webroot" != "$SETTLE_PROP_webroot" ]; then
    printf '%s\n' @same=webroot "@drift=a site has port 80, so the certificate is requested anew through nginx"
  elif [ "$webroot $(read_webroot)" = "none /var/lib/acme-challenge" ]; then
    printf '%s\n' @same=webroot "@drift=no site answers the authority any more, so the certificate is requested anew${SETTLE_SECOND_LOOK:+ by the next apply}"
  else
    echo "webroot=$(read_webroot)"
  fi
  for unit in ${SETTLE_PROP_reload-}; do
    [ "$(systemctl show --value -p LoadState "$unit")" != not-found ] || echo "@note=reload names the unit $unit, which does not exist"
  done
  issuer=$(read_setting server "$renewal")
  if [ "$issuer" = "$server" ]; then echo @same=authority; else
    echo "authority=$issuer"
    [ "$server" != $staging ] || echo "@refuse=staging would replace the certificate of $issuer by one that no browser trusts: remove authority"
  fi
  lost=
  [ -e "$managed" ] || lost=$(list_certified | grep -vxF "$domains" | xargs)
  if [ -n "$lost" ]; then
    echo "@refuse=$live was made by hand, and would lose $lost: add that to aliases, or give a site these files as certificate and key"
  fi
  if is_valid_for 10; then return; fi
  is_valid_for 0 || echo "@drift=the certificate has expired"
  echo "@alert=the certificate of $name has less than ten days left; journalctl -u certbot shows why it was not renewed"
}

is_as_declared() {
  is_valid_for 0 || return
  [ "$(list_domains) $(read_setting server "$renewal") $(read_webroot)" = "$domains $server $webroot" ]
}

# A timer that applies every few minutes would use up the failures that the authority allows.
limit_requests() {
  request="$server $webroot ${SETTLE_PROP_email-}"
  for domain in $domains; do
    addresses=$(getent ahosts "$domain" | cut -d' ' -f1 | sort -u | xargs)
    [ -n "$addresses" ] || fail "$domain has no address: point it to this machine in DNS, and apply again"
    request="$request $domain $addresses"
  done
  if [ -n "$(find "$failure" -mmin -60 2>/dev/null)" ] && [ "$(head -n 1 "$failure")" = "$request" ]; then
    sed 1d "$failure" >&2
    fail "this request failed less than an hour ago; to repeat it now, remove $failure"
  fi
}

request_certificate() {
  set -- --cert-name "$name" --server "$server" --domains "$(printf '%s\n' "$name" "$domains" | paste -sd,)"
  if [ "$webroot" = none ]; then set -- "$@" --standalone; else
    (umask 022 && mkdir -p "$webroot")
    set -- "$@" --webroot --webroot-path "$webroot"
  fi
  if [ -n "${SETTLE_PROP_email-}" ]; then set -- "$@" "--email=$SETTLE_PROP_email" --no-eff-email; else
    set -- "$@" --register-unsafely-without-email
  fi
  # certbot would forget a hook that was given by hand.
  former_hook=$(/usr/bin/python3 -c 'import configobj, sys
print(configobj.ConfigObj(sys.argv[1]).get("renewalparams", {}).get("renew_hook", ""))' "$renewal")
  [ -z "$former_hook" ] || set -- "$@" --deploy-hook "$former_hook"

  waits=0
  until output=$(certbot certonly --non-interactive --agree-tos --force-renewal "$@" 2>&1); do
    # certbot does not wait for its timer or for another request, and has not asked the authority then.
    case $output in *'Another instance of Certbot'*)
      [ $((waits += 1)) -le 30 ] || fail "another certbot is still running: apply again when it has ended"
      sleep 3 && continue
      ;;
    esac
    printf '%s\n' "$request" "$output" | tee "$failure" | sed 1d >&2
    fail "certbot got no certificate, and its output says why; each domain has to lead to port 80 of this machine, with all of its addresses"
  done
  rm -f "$failure"
  touch "$managed"
}

server=$(choose_server)
if is_behind_site; then webroot=/var/lib/acme-challenge; fi
case $1 in
get) if [ -f "$renewal" ] && [ -f "$live/cert.pem" ]; then describe; else echo ensure=absent; fi ;;
set)
  if [ -f "$renewal.disabled" ] && [ ! -f "$renewal" ]; then mv "$renewal.disabled" "$renewal"; fi
  if ! is_as_declared; then
    limit_requests
    # certbot would store each new certificate under another name.
    if [ -f "$renewal" ] && [ ! -L "$live/cert.pem" ]; then fail "$(find_obstacle)"; fi
    if [ "$webroot" != "$SETTLE_PROP_webroot" ]; then
      [ -e /etc/nginx/conf.d/standalone.conf ] || fail "the role site is too old to answer for $name: run settle type update"
      systemctl try-reload-or-restart nginx
    fi
    request_certificate
  fi
  [ ! -x "$hook" ] || RENEWED_LINEAGE=$live "$hook"
  ;;
remove)
  mv "$renewal" "$renewal.disabled"
  echo "@note=$live is kept, and is no longer renewed"
  ;;
esac
