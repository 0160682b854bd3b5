#!/bin/sh
# reached.sh NAME ALIAS…: fails when a visitor of a domain does not get to the PAGE of the site NAME, with each of its SCHEMES.
# CERTIFICATE is the site's own, and ADDRESS the main one of the machine. Both may be empty.
set -euf
export SSL_CERT_FILE=/dev/null # nothing is verified here, and loading the authorities takes most of the time
name=$1 schemes=${SCHEMES:?} page=${PAGE:?} certificate=${CERTIFICATE-} main=${ADDRESS-}
[ -n "$certificate" ] || [ -e "/etc/nginx/snippets/https-$name.conf" ] || schemes=http # HTTPS follows the first certificate
own=$(hostname -I 2>/dev/null) || :

# keep_own prints each address of this machine that begins a line of its input, once. It fails without any.
keep_own() {
  kept=
  while read -r candidate _; do
    [ -n "$candidate" ] || continue
    case " $kept " in *" $candidate "*) continue ;; esac
    case " $own " in *" $candidate "*) kept="$kept $candidate" ;; esac
  done
  [ -n "$kept" ] && echo "$kept"
}

# nginx prefers a server that listens on one address, so an answer at 127.0.0.1 says nothing about a visitor.
list_addresses() {
  timeout 2 getent ahosts "$1" | sort | keep_own || echo "$main" | keep_own || echo 127.0.0.1
}

fail() { echo "$1" && exit 1; }
request() { curl -qgskm 10 --noproxy '*' --connect-to "::$address:" "$@"; }

# visit URL prints the status at the end of the redirects among the sites of this machine, or loop.
visit() {
  url=$1 cookies=$(mktemp)
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    answer=$(request -b "$cookies" -c "$cookies" -o /dev/null -w '%{http_code} %{redirect_url}' "$url") || :
    url=${answer#* } status=${answer%% *}
    [ -n "$url" ] || break
    grep -rqsxF --include='site-*.conf' "    server_name $(echo "$url" | cut -d/ -f3);" /etc/nginx/conf.d || break
    status=loop
  done
  rm "$cookies"
  echo "$status"
}

for domain; do
  if [ -n "$certificate" ] && openssl x509 -noout -in "$certificate" -checkhost "$domain" 2>/dev/null | grep -q 'does NOT match'; then
    fail "$certificate is not valid for $domain"
  fi
  for address in $(list_addresses "$domain"); do
    case $address in *:*) address="[$address]" ;; esac
    for scheme in $schemes; do
      # Without any answer, the check answers fails.
      answer=$(request "$scheme://$domain/.well-known/acme-challenge/settle") || continue
      [ "$answer" = "site $name" ] ||
        fail "nginx gives $scheme://$domain at $address to another server; if no failure has kept it from its reload, see whether nginx -T lacks site-$name.conf, or has a second server_name $domain, or a listen with that address"
    done
  done
  status=$(visit "$scheme://$domain$page")
  [ "$domain" != "$name" ] || status_of_name=$status
  case $status_of_name/$status in
  */loop) fail "$scheme://$domain$page redirects without end; an application has to heed the header X-Forwarded-Proto" ;;
  2??/400 | 2??/403) fail "$scheme://$domain$page answers $status, unlike $name; let the application accept that name, or give it a site of its own" ;;
  esac
done
