description: a private key and a self-signed certificate. A key or a certificate from elsewhere is never replaced
example: |
  - shop: {names: [shop.example.org, www.shop.example.org]}
vars:
  names: {type: list, required: true, pattern: '^(\*\.)?[A-Za-z0-9_:][A-Za-z0-9_.:-]*$', description: the host names and addresses that it is for}
  path: {type: string, default: '/etc/ssl/certs/${var.name}.crt', pattern: '^/', description: the certificate}
  key: {type: string, default: '/etc/ssl/private/${var.name}.key', pattern: '^/', compare: false, description: "the private key. It is made once, and serves each new certificate"}
  key_type: {enum: [rsa, ec], description: "RSA, or the curve P-256; rsa for a new key"}
  key_bits: {type: int, compare: false, description: "the size of an RSA key: 2048, 3072 or 4096; 2048 for a new key"}
  days: {type: int, default: 365, description: how long a certificate is valid}
  renew_days: {type: int, default: 30, compare: false, description: how many days before its end it is made anew}
  owner: {type: string, description: the owner of the key}
  group: {type: string, description: "a group that may read the key. On Debian, only the group ssl-cert can enter the default directory of the key"}
  ensure: {enum: [present]}
check:
  - {that: 'var.key_bits == nil || var.key_bits in [2048, 3072, 4096] && (var.key_type ?? "rsa") == "rsa"', message: "key_bits is 2048, 3072 or 4096, and needs an RSA key"}
  - {that: 'len(var.names) > 0', message: "names is empty"}
  - {that: 'var.renew_days >= 0 && var.days > var.renew_days', message: "days has to be more than renew_days, or every run would make a new certificate"}
  - {that: 'var.path != var.key', message: "the certificate and the key need two files"}
program: certificate.sh
get_many: true
files: [../shared/many.sh]
undo: true
identity: [path]
owns: ["${var.path}", "${var.key}"]
after: [package#openssl, "user#${var.owner}", "group#${var.group}"]
needs: {users: "${var.owner ?? nil}", groups: "${var.group ?? nil}", programs: openssl}
