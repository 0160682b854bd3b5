#!/bin/sh
# A helper in sh. It serves the feature pki: it signs the server's request with work/ca.key, which settle.yaml makes.
# It defers a server without that feature, because Choria does not start without credentials.
input=$(cat)

# field prints a string of the input. This is no JSON parser: the string must not contain a quote.
field() { printf '%s' "$input" | sed -n "s/.*\"$1\":\"\([^\"]*\)\".*/\1/p"; }

# join_lines writes the lines of PEM as the content of a JSON string.
join_lines() { awk '{ printf "%s\\n", $0 }'; }

defer() {
	printf '{"defer": true, "msg": "%s"}\n' "$1"
	exit
}

identity=
case $input in
'{"identity":"'*'}') # whole
	identity=$(printf '%s' "$input" | sed -n 's/^{"identity":"\([A-Za-z0-9.-]*\)",.*/\1/p')
	;;
esac

case $identity in
'') defer "the input cannot be read" ;;
old*.example.net)
	printf '{"shutdown": true, "msg": "%s was decommissioned"}\n' "$identity"
	exit
	;;
*.example.net) ;;
*) defer "$identity has an unknown domain" ;;
esac

csr=$(field csr)
ssldir=$(field ssldir)
[ -n "$csr" ] || defer "this helper needs the feature pki"
certificate=$(printf '%b' "$csr" | openssl req -in /dev/stdin -config /dev/null -copy_extensions none -days 90 \
	-CA work/ca.pem -CAkey work/ca.key -addext "subjectAltName=DNS:$identity") || defer "openssl cannot sign with work/ca.key"

cat <<END
{
  "certificate": "$(printf '%s\n' "$certificate" | join_lines)",
  "ca": "$(join_lines <work/ca.pem)",
  "ssldir": "$ssldir",
  "configuration": {
    "identity": "$identity",
    "loglevel": "warn",
    "plugin.choria.middleware_hosts": "nats://broker.example.net:4222",
    "plugin.choria.server.provision": "false",
    "plugin.security.provider": "file",
    "plugin.security.file.ca": "$ssldir/ca.pem",
    "plugin.security.file.certificate": "$ssldir/certificate.pem",
    "plugin.security.file.key": "$ssldir/private.pem"
  },
  "action_policies": {"rpcutil.policy": "policy default deny\nallow\t*\tping\t*\t*\n"}
}
END
