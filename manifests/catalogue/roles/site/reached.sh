#!/bin/sh
# Usage: reached.sh NAME [ALIAS...]
# Fails when a visitor of one of the domains does not get to the site NAME. The environment has:
#   SCHEMES      "http", or "http https"
#   PAGE         the path to visit
#   CERTIFICATE  the site's own certificate, or nothing
#   ADDRESS      the main address of the machine, or nothing
set -euf
export SSL_CERT_FILE=/dev/null # nothing is verified here, and loading the authorities takes most of the time

name=$1
schemes=${SCHEMES:?}
page=${PAGE:?}
certificate=${CERTIFICATE-}
main_address=${ADDRESS-}
own_addresses=$(hostname -I 2>/dev/null) || true

fail() {
  echo "$*"
  exit 1
}

# keep_own ADDRESS... prints those that belong to this machine, as a URL writes them.
keep_own() {
  for candidate in "$@"; do
    case " $own_addresses " in
    *" $candidate "*) ;;
    *) continue ;;
    esac
    case $candidate in
    *:*) echo "[$candidate]" ;;
    *) echo "$candidate" ;;
    esac
  done
}

# list_addresses DOMAIN prints the addresses at which its visitors arrive.
# nginx prefers a server that listens on one address, so an answer at 127.0.0.1 says nothing about a visitor.
list_addresses() {
  resolved=$(timeout 2 getent ahosts "$1" | cut -d' ' -f1 | sort -u)
  # shellcheck disable=SC2086 # a list of addresses
  addresses=$(keep_own $resolved)
  if [ -z "$addresses" ] && [ -n "$main_address" ]; then
    addresses=$(keep_own "$main_address")
  fi
  echo "${addresses:-127.0.0.1}"
}

# request ADDRESS ARGUMENT... runs curl against that address, whatever the URL says.
request() {
  target=$1
  shift
  curl --disable --globoff --silent --insecure --max-time 10 --noproxy '*' --connect-to "::$target:" "$@"
}

is_url_of_a_site() {
  host=$(echo "$1" | cut -d/ -f3)
  grep -rqsxF --include='site-*.conf' "    server_name $host;" /etc/nginx/conf.d
}

# visit ADDRESS URL follows the redirects among the sites of this machine. It prints the last status, or "loop".
visit() {
  url=$2
  cookies=$(mktemp)
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    answer=$(request "$1" -b "$cookies" -c "$cookies" -o /dev/null -w '%{http_code} %{redirect_url}' "$url") || true
    status=${answer%% *}
    url=${answer#* }
    if [ -z "$url" ] || ! is_url_of_a_site "$url"; then
      break
    fi
    status=loop
  done
  rm "$cookies"
  echo "$status"
}

# check_certificate DOMAIN
check_certificate() {
  if openssl x509 -noout -in "$certificate" -checkhost "$1" 2>/dev/null | grep -q 'does NOT match'; then
    fail "$certificate is not valid for $1"
  fi
}

# check_server ADDRESS SCHEME DOMAIN asks for the path that templates/server.j2 answers with the site's name.
check_server() {
  # Without any answer, the check "answers" fails.
  answer=$(request "$1" "$2://$3/.well-known/acme-challenge/settle") || return 0
  if [ "$answer" = "site $name" ]; then
    return
  fi
  # This ends the script if another program than nginx has answered.
  case $2 in
  http) /usr/local/lib/settle-alert-nginx ports 80 ;;
  https) /usr/local/lib/settle-alert-nginx ports 443 ;;
  esac
  fail "nginx gives $2://$3 at $1 to another server block than that of site-$name.conf; nginx -T shows all blocks"
}

# check_page ADDRESS DOMAIN visits the page, over HTTPS if the site has it.
check_page() {
  page_url=${schemes##* }://$2$page
  status=$(visit "$1" "$page_url")
  if [ "$2" = "$name" ]; then
    status_of_name=$status
  fi
  case $status_of_name/$status in
  */loop)
    fail "$page_url redirects without end; an application has to heed the header X-Forwarded-Proto"
    ;;
  2??/400 | 2??/403)
    fail "$page_url answers $status, unlike $name; let the application accept that name, or give it a site of its own"
    ;;
  esac
}

# HTTPS follows the first certificate.
if [ -z "$certificate" ] && [ ! -e "/etc/nginx/snippets/https-$name.conf" ]; then
  schemes=http
fi

for domain in "$@"; do
  if [ -n "$certificate" ]; then
    check_certificate "$domain"
  fi
  for address in $(list_addresses "$domain"); do
    for scheme in $schemes; do
      check_server "$address" "$scheme" "$domain"
    done
  done
  check_page "$address" "$domain"
done
