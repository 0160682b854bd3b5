#!/bin/sh
# The program of the role: "get" describes certbot's certificate, "set" requests the declared one, and "remove" ends its
# renewal. certbot.timer renews it. See settle help types.
# This is no Python, because a plan runs "get" before certbot has brought python3.
# shellcheck disable=SC2154 # settle sets the properties
set -euf

name=$SETTLE_PROP_name
domains=$(printf '%s\n' "$name" "${SETTLE_PROP_aliases-}" | grep . | sort -u)
declared_webroot=$SETTLE_PROP_webroot
email=${SETTLE_PROP_email-}

live=/etc/letsencrypt/live/$name
renewal=/etc/letsencrypt/renewal/$name.conf
managed=/etc/letsencrypt/renewal/$name.settle # tells our certificate from one that was made by hand
failure=/var/lib/letsencrypt/$name.failed     # the last request, if it has failed, and certbot's output
hook=/etc/letsencrypt/renewal-hooks/deploy/reload-$name
site_webroot=/var/lib/acme-challenge
production=https://acme-v02.api.letsencrypt.org/directory
staging=https://acme-staging-v02.api.letsencrypt.org/directory

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

is_undoing() {
  [ -n "${SETTLE_UNDOING-}" ]
}

# What certbot has

read_certificate() {
  # openssl would take a tenth of a second to load the authorities, which it does not need here.
  SSL_CERT_FILE=/dev/null openssl x509 -in "$live/cert.pem" -noout "$@"
}

# is_valid_for DAYS
is_valid_for() {
  read_certificate -checkend $(($1 * 86400)) >/dev/null 2>&1
}

list_certified_domains() {
  read_certificate -ext subjectAltName | grep -o 'DNS:[^,]*' | cut -d: -f2 | sort -u
}

# read_setting KEY FILE
read_setting() {
  if [ -f "$2" ]; then
    sed -n "s/^$1 *= *\([^ ,]*\).*/\1/p" "$2"
  fi
}

read_webroot() {
  case $(read_setting authenticator "$renewal") in
  standalone) echo none ;;
  webroot) read_setting webroot_path "$renewal" ;;
  esac
}

read_deploy_hook() {
  /usr/bin/python3 - "$renewal" <<'END'
import configobj, sys
print(configobj.ConfigObj(sys.argv[1]).get("renewalparams", {}).get("renew_hook", ""))
END
}

has_pre_hook() {
  if grep -qs '^pre[-_]hook' "$renewal" /etc/letsencrypt/cli.ini; then
    return 0
  fi
  find -L /etc/letsencrypt/renewal-hooks/pre -maxdepth 1 -type f -executable 2>/dev/null | grep -q .
}

# What the manifest asks for

choose_default_server() {
  for file in ~/.config/letsencrypt/cli.ini /etc/letsencrypt/cli.ini; do
    if read_setting server "$file" | grep .; then
      return
    fi
  done
  echo $production
}

choose_server() {
  # An undo must not bring a certificate of staging back.
  if is_undoing && read_setting server "$renewal" | grep .; then
    return
  fi
  case $SETTLE_PROP_authority in
  default) choose_default_server ;;
  staging) echo $staging ;;
  *) echo "$SETTLE_PROP_authority" ;;
  esac
}

has_site() {
  grep -rqs --include='site-*.conf' "root $site_webroot" /etc/nginx/conf.d
}

# On a host with a site, nginx has port 80, and answers in the place of certbot.
choose_webroot() {
  if [ "$declared_webroot" != none ] || ! has_site; then
    echo "$declared_webroot"
  elif [ "$(read_webroot)" = none ] && has_pre_hook; then
    echo none # the admin has arranged this renewal, and the alert "renewed" tells if it fails
  else
    echo $site_webroot
  fi
}

# get

describe_aliases() {
  if [ "$certified" = "$domains" ]; then
    echo @same=aliases
    return
  fi
  echo aliases=
  for domain in $certified; do
    if [ "$domain" != "$name" ]; then
      echo "aliases=$domain"
    fi
  done
}

describe_webroot() {
  current=$(read_webroot)
  # An undo keeps the webroot, because the former way to renew may be one that this role lacks.
  if is_undoing || [ "$current" = "$webroot" ]; then
    echo @same=webroot
  elif [ "$webroot" != "$declared_webroot" ]; then
    echo @same=webroot
    echo "@drift=a site has port 80, so the certificate is requested anew through nginx"
  elif [ "$webroot" = none ] && [ "$current" = $site_webroot ]; then
    when=${SETTLE_SECOND_LOOK:+ by the next apply}
    echo @same=webroot
    echo "@drift=no site answers the authority any more, so the certificate is requested anew$when"
  else
    echo "webroot=$current"
  fi
}

describe_authority() {
  issuer=$(read_setting server "$renewal")
  if [ "$issuer" = "$server" ]; then
    echo @same=authority
    return
  fi
  echo "authority=$issuer"
  if [ "$server" = $staging ]; then
    echo "@refuse=staging would replace the certificate of $issuer by one that no browser trusts: remove authority"
  fi
}

describe_age() {
  if is_valid_for 10; then
    return
  fi
  if ! is_valid_for 0; then
    echo "@drift=the certificate has expired"
  fi
  echo "@alert=the certificate of $name has less than ten days left; journalctl -u certbot shows why it was not renewed"
}

note_missing_units() {
  for unit in ${SETTLE_PROP_reload-}; do
    if [ "$(systemctl show --value --property LoadState "$unit")" = not-found ]; then
      echo "@note=reload names the unit $unit, which does not exist"
    fi
  done
}

refuse_lost_domains() {
  if [ -e "$managed" ]; then
    return
  fi
  lost=$(printf '%s\n' "$certified" | grep -vxF "$domains" | xargs)
  if [ -n "$lost" ]; then
    echo "@refuse=$live was made by hand, and would lose $lost:" \
      "add that to aliases, or give a site these files as certificate and key"
  fi
}

describe() {
  if [ ! -f "$renewal" ] || [ ! -f "$live/cert.pem" ]; then
    echo ensure=absent
    return
  fi
  echo ensure=present
  # certbot would store each new certificate under another name.
  if [ -z "$(read_setting authenticator "$renewal")" ]; then
    echo "@refuse=$renewal is damaged; restore it, or delete it and the directories $name in live and archive"
    return
  fi
  certified=$(list_certified_domains)
  describe_aliases
  describe_webroot
  describe_authority
  describe_age
  note_missing_units
  refuse_lost_domains
}

# set

is_as_declared() {
  is_valid_for 0 || return 1
  [ "$(list_certified_domains)" = "$domains" ] || return 1
  [ "$(read_setting server "$renewal")" = "$server" ] || return 1
  [ "$(read_webroot)" = "$webroot" ]
}

# describe_request prints one line with all that can turn a failed request into a good one.
describe_request() {
  line="$server $webroot $email"
  for domain in $domains; do
    addresses=$(getent ahosts "$domain" | cut -d' ' -f1 | sort -u | xargs)
    if [ -z "$addresses" ]; then
      fail "$domain has no address: point it to this machine in DNS, and apply again"
    fi
    line="$line $domain $addresses"
  done
  printf '%s\n' "$line"
}

# A timer that applies every few minutes would use up the failures that the authority allows.
refuse_repeated_request() {
  recent=$(find "$failure" -mmin -60 2>/dev/null) || true
  if [ -n "$recent" ] && [ "$(head -n 1 "$failure")" = "$request" ]; then
    sed 1d "$failure" >&2
    fail "this request failed less than an hour ago; to repeat it now, remove $failure"
  fi
}

# certbot would store each new certificate under another name.
refuse_copied_files() {
  if [ -f "$renewal" ] && [ ! -L "$live/cert.pem" ]; then
    fail "the files in $live are missing, or are no links into archive;" \
      "copy /etc/letsencrypt with cp -a, or run certbot delete --cert-name $name"
  fi
}

# The role site includes the server block of templates/server.j2.
load_server_block() {
  if [ ! -e /etc/nginx/conf.d/standalone.conf ]; then
    fail "the role site is too old to answer for $name: run settle type update"
  fi
  systemctl try-reload-or-restart nginx
}

# Prints the process that listens on port 80, such as "apache2 (pid 612)". The role site has the same in port-holder.sh.
name_port_holder() {
  ss --no-header --listening --tcp --numeric --processes 'sport = :80' 2>/dev/null |
    sed -n 's/.*("\([^"]*\)",pid=\([0-9]*\),.*/\1 (pid \2)/p' |
    head -n 1
}

# fail_request OUTPUT
fail_request() {
  printf '%s\n' "$request" "$1" >"$failure"
  printf '%s\n' "$1" >&2
  holder=$(name_port_holder)
  if [ "$webroot" = none ] && [ -n "$holder" ] && ! has_pre_hook; then
    fail "certbot got no certificate, and $holder has port 80; stop that program, or give the certificate its webroot"
  fi
  fail "certbot got no certificate, and its output says why;" \
    "each domain has to lead to port 80 of this machine, with all of its addresses"
}

# certbot does not wait for its timer or for another request. It has not asked the authority then, so it can try again.
run_certbot() {
  for _ in $(seq 30); do
    if output=$(certbot certonly --non-interactive --agree-tos --force-renewal "$@" 2>&1); then
      return
    fi
    case $output in
    *'Another instance of Certbot'*) sleep 3 ;;
    *) fail_request "$output" ;;
    esac
  done
  fail "another certbot is still running: apply again when it has ended"
}

# Each "set --" adds to the arguments of certbot.
request_certificate() {
  name_first=$(printf '%s\n' "$name" "$domains" | paste -sd,)
  set -- --cert-name "$name" --server "$server" --domains "$name_first"

  if [ "$webroot" = none ]; then
    set -- "$@" --standalone
  else
    (umask 022 && mkdir -p "$webroot")
    set -- "$@" --webroot --webroot-path "$webroot"
  fi

  if [ -n "$email" ]; then
    set -- "$@" "--email=$email" --no-eff-email
  else
    set -- "$@" --register-unsafely-without-email
  fi

  # certbot would forget a hook that was given by hand.
  deploy_hook=$(read_deploy_hook)
  if [ -n "$deploy_hook" ]; then
    set -- "$@" --deploy-hook "$deploy_hook"
  fi

  run_certbot "$@"
  rm -f "$failure"
  touch "$managed"
}

converge() {
  if [ -f "$renewal.disabled" ] && [ ! -f "$renewal" ]; then
    mv "$renewal.disabled" "$renewal"
  fi
  if ! is_as_declared; then
    request=$(describe_request)
    refuse_repeated_request
    refuse_copied_files
    if [ "$webroot" != "$declared_webroot" ]; then
      load_server_block
    fi
    request_certificate
  fi
  if [ -x "$hook" ]; then
    RENEWED_LINEAGE=$live "$hook"
  fi
}

# remove

end_renewal() {
  mv "$renewal" "$renewal.disabled"
  echo "@note=$live is kept, and is no longer renewed"
}

server=$(choose_server)
webroot=$(choose_webroot)
case $1 in
get) describe ;;
set) converge ;;
remove) end_renewal ;;
esac
