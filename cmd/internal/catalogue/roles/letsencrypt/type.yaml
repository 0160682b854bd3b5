edition: 3
description: |
  a certificate of Let's Encrypt that certbot renews

  The name is the domain, and the files are in /etc/letsencrypt/live/NAME. Declaring the role accepts the terms of the
  authority. The role site declares it for you. Each domain has to lead to port 80 of this machine.
  Authorities limit failures, so a failed request is not repeated for an hour, unless the request or its addresses in DNS change.

  Pruning ends the renewal, and keeps the files. A certificate that certbot has under this name already is taken over,
  unless it would lose a domain.

  The role runs on Debian 12 and 13. It does not support the RHEL family.
example: |
  - letsencrypt:
      - mail.example.org: {reload: [postfix, dovecot]}
vars:
  aliases: {type: list, default: [], pattern: '^([a-z0-9][a-z0-9-]*\.)+[a-z][a-z0-9-]*$', description: "further domains of the certificate, without wildcards"}
  authority:
    type: string
    default: default
    pattern: '^(default|staging|https://[A-Za-z0-9._~:/-]+)$'
    description: |
      default, staging, or the URL of an ACME directory

      The default is the server in certbot's cli.ini, or else Let's Encrypt. No browser trusts the certificates of staging,
      which is for trials. A new authority brings a new certificate, and an undo keeps that authority.
  email: {type: string, compare: false, pattern: '^[^@\s,]+@[^@\s,]+$', description: the contact of a new account at the authority}
  webroot:
    type: string
    default: none
    pattern: '^(none|(/[\w-][\w.-]*)+)$'
    description: the directory from which a web server answers /.well-known/acme-challenge. With none, certbot itself listens on port 80, which the role opens in ufw
  reload: {type: list, default: [], compare: false, pattern: '^\w[\w@.:-]*$', description: "the units to reload or restart after each new certificate, if they run"}
  ensure: {enum: [present], description: "to end the renewal, delete the certificate from the manifest and prune"}
check:
  - that: host.family != "rhel"
    message: the role letsencrypt does not support the RHEL family
  - that: var.name matches "^([a-z0-9][a-z0-9-]*[.])+[a-z][a-z0-9-]*$"
    message: the name has to be a public domain in lower case, such as shop.example.org
outputs:
  certificate: {value: "/etc/letsencrypt/live/${var.name}/fullchain.pem", require: "letsencrypt#${var.name}", description: the certificate with its chain}
  key: {value: "/etc/letsencrypt/live/${var.name}/privkey.pem", require: "letsencrypt#${var.name}", description: "the private key, which only root can read"}
resources:
  - package: [certbot: {recommends: false}, ufw: {recommends: false, keep: true, when: var.webroot == "none"}]
  - ufw_rule:
      - http: {port: 80, protocol: tcp, when: var.webroot == "none"}
  - service:
      - certbot.timer: {enable: true, steady: 0, require: package#certbot}
  - file:
      - hooks: {path: /etc/letsencrypt/renewal-hooks/deploy, ensure: directory, parents: true, keep: true, require: package#certbot}
      - hook:
          path: /etc/letsencrypt/renewal-hooks/deploy/reload-${var.name}
          mode: "0755"
          content: |
            #!/bin/sh -e
            # Managed by settle
            [ "$RENEWED_LINEAGE" = /etc/letsencrypt/live/${var.name} ] || exit 0
            for unit in ${join(var.reload, " ")}; do
              if systemctl -q is-active "$unit"; then systemctl reload-or-restart "$unit"; fi
            done
program: letsencrypt.sh
run_as: root
prune: true
undo: true
