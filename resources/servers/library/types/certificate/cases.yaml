- name: a certificate through its life
  resources: |
    - certificate:
        - shop: {names: [shop.example.test, "*.shop.example.test", 192.0.2.1, "2001:db8::1"], path: "@DIR@/tls/shop.crt", key: "@DIR@/tls/it's $key", key_type: ec}
  secret: PRIVATE KEY
  waives: {edit: it reads no file of the project, rights: it needs no root}
  verify: |
    openssl verify -CAfile tls/shop.crt -verify_hostname a.shop.example.test -verify_ip 2001:db8::1 -purpose sslserver tls/shop.crt
    test "$(stat -c %a tls/it*) $(openssl pkey -in tls/it* -pubout)" = "600 $(openssl x509 -in tls/shop.crt -noout -pubkey)"
  undone: test -s tls/shop.crt && test -s tls/it*
  drift: chmod 604 tls/it*
  then:
    - {do: rm tls/it*, shows: [does not belong to the key]}
    - {do: "sed -i 's/key_type:/owner: no-such, &/' settle.yaml", refused: the user no-such does not exist}
    - {do: "sed -i 's/owner:/group:/' settle.yaml", refused: the group no-such does not exist}
    - {do: "sed -i 's/group: no-such, key_type: ec/key_type: rsa/' settle.yaml", refused: a key is never replaced}
    - do: "sed -i 's/key_type: rsa/days: 90/; s/names: .*\\]/names: [new.example.test]/' settle.yaml"
      shows: [days 365 → 90, new.example.test]
      verify: openssl verify -CAfile tls/shop.crt -verify_hostname new.example.test tls/shop.crt
    - do: openssl x509 -in tls/shop.crt -key tls/it* -days 20 -out tls/shop.crt
      shows: [it ends on]
    - do: openssl req -x509 -key tls/it* -subj /CN=bought -addext 'subjectAltName=DNS:*.example.test' -days 80 -out tls/shop.crt
      stable: true
      verify: openssl x509 -in tls/shop.crt -noout -subject | grep bought
    - {do: sed -i s/new.example.test/new.example.org/ settle.yaml, refused: settle did not make}
    - {do: sed -i s/new.example.org/new.example.test/ settle.yaml, stable: true}
  kept: [certificate#shop]

- name: the size of a key
  resources: |
    - certificate: [a: {names: [a], path: "@DIR@/a.crt", key: "@DIR@/a.key", key_bits: 3072}]
  verify: openssl x509 -in a.crt -noout -text | grep '3072 bit'
  then:
    - {do: "sed -i 's/key_bits: 3072/key_bits: 4096/' settle.yaml", refused: does not have 4096 bits}

- name: a key behind a closed directory
  machine: true
  shares: settings
  setup: useradd -G daemon keyholder; install -d -m 710 -g daemon private
  resources: |
    - certificate: [a: {names: [a], path: "@DIR@/a.crt", key: "@DIR@/private/a.key", key_type: ec, owner: keyholder, group: keyholder}]
  verify: runuser -u keyholder -- cat private/a.key >/dev/null
  then:
    - do: |
        gpasswd -d keyholder daemon; runuser -u keyholder -- cat private/a.key && exit 1
        settle plan | tr -s ' \n' ' ' >out; grep 'settle/unmet/.*the user keyholder cannot enter' out
        grep 'warning: .*the group keyholder cannot enter' out
        usermod -aG daemon keyholder
      stable: true
      verify: runuser -u keyholder -- cat private/a.key >/dev/null; ! settle plan | grep -i ^warning

- name: two certificates in one file
  resources: |
    - certificate: [a: {names: [a]}]
    - file: [/etc/ssl/certs/a.crt: {content: x}]
  conflict: [certificate#a, file#/etc/ssl/certs/a.crt]

- name: a certificate that was made by hand
  resources: |
    - certificate: [shop: {names: [shop.example.test, "2001:db8::1"], path: "@DIR@/shop.crt", key: "@DIR@/shop.key", key_type: ec}]
  by_hand: |
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout shop.key -out shop.crt -days 400 -subj /CN=shop \
      -addext 'subjectAltName=DNS:shop.example.test,IP:2001:db8::1'
