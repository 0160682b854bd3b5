- name: a certificate without a web server, from the test authority pebble
  offline: true
  packages: certbot ufw pebble curl
  files:
    pebble.json: |
      {"pebble": {"listenAddress": "127.0.0.1:14002", "certificate": "cert.pem", "privateKey": "key.pem", "httpPort": 80}}
  setup: |
    echo 127.0.0.1 mail.example.org >>/etc/hosts
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble -addext subjectAltName=DNS:localhost -keyout key.pem -out cert.pem
    cat cert.pem >>/etc/ssl/certs/ca-certificates.crt
    systemd-run --unit pebble --same-dir -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 pebble -config pebble.json
    curl -s --noproxy '*' --cacert cert.pem --retry 60 --retry-delay 1 --retry-all-errors https://localhost:14002/dir
  resources: |
    - letsencrypt:
        - mail.example.org: {authority: "https://localhost:14002/dir", email: ana@example.org}
  verify: |
    openssl x509 -in /etc/letsencrypt/live/mail.example.org/cert.pem -noout -text | grep DNS:mail.example.org
    test -f /etc/letsencrypt/renewal/mail.example.org.conf
    # The apply after the undo takes the first certificate again.
    test ! -e /etc/letsencrypt/archive/mail.example.org/cert2.pem
  undone: test ! -e /etc/letsencrypt/renewal/mail.example.org.conf
  pruned: |
    systemctl stop pebble
    test ! -e /etc/letsencrypt/renewal/mail.example.org.conf
    test -s /etc/letsencrypt/live/mail.example.org/privkey.pem
