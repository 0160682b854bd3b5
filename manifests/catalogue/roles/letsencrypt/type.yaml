description: |
  a certificate of Let's Encrypt that certbot renews

  The name is the domain, and the files are in /etc/letsencrypt/live/NAME. Declaring the role accepts the terms of the
  authority. The role site declares it for you. Each domain has to lead to port 80 of this machine. Authorities limit
  failures, so a failed request is not repeated for an hour, unless the request or its addresses in DNS change.

  "settle check" finds a fault when a renewal that is due has failed, when less than a sixth of the certificate's life
  is left, or when a unit under reload has failed to reload. To test the renewal now, run "certbot renew --dry-run".

  Pruning ends the renewal, and keeps the files. A certificate that certbot has under this name already is taken over,
  unless it would lose a domain.

  The role runs on Debian 12 and 13. It does not support the RHEL family.
example: |
  - letsencrypt:
      - mail.example.org: {reload: [postfix, dovecot]}
vars:
  aliases:
    type: list
    default: []
    pattern: '^([a-z0-9][a-z0-9-]*\.)+[a-z][a-z0-9-]*$'
    description: further domains of the certificate, without wildcards
  authority:
    type: string
    default: default
    pattern: '^(default|staging|https://[A-Za-z0-9._~:/-]+)$'
    description: |
      default, staging, or the URL of an ACME directory

      The default is the server in certbot's cli.ini, or else Let's Encrypt. No browser trusts the certificates of
      staging, which is for trials. A new authority brings a new certificate, and an undo keeps that authority.
  email:
    type: string
    compare: false
    pattern: '^[^@\s,]+@[^@\s,]+$'
    description: the contact of a new account at the authority
  webroot:
    type: string
    default: none
    pattern: '^(none|(/[\w-][\w.-]*)+)$'
    description: |
      the directory from which a web server answers /.well-known/acme-challenge

      With none, the role opens port 80 in ufw, and certbot itself listens there. On a host with a site, nginx answers
      in its place. If certbot has a pre-hook, such as one that stops nginx, an existing certificate is left as it is.
  reload:
    type: list
    default: []
    compare: false
    pattern: '^\w[\w@.:-]*$'
    description: the units to reload or restart after each new certificate, if they run
  ensure: {enum: [present], description: "to end the renewal, delete the certificate from the manifest and prune"}
check:
  - that: host.family != "rhel"
    message: the role letsencrypt does not support the RHEL family
  - that: var.name matches "^([a-z0-9][a-z0-9-]*[.])+[a-z][a-z0-9-]*$"
    message: the name has to be a public domain in lower case, such as shop.example.org
after: [service#nginx]
outputs:
  certificate:
    value: /etc/letsencrypt/live/${var.name}/fullchain.pem
    require: letsencrypt#${var.name}
    description: the certificate with its chain
  key:
    value: /etc/letsencrypt/live/${var.name}/privkey.pem
    require: letsencrypt#${var.name}
    description: the private key, which only root can read
alerts:
  renewed:
    command: [/usr/local/lib/settle-alert-letsencrypt, "${var.name}"]
    covers: [service#certbot.timer, "letsencrypt#${var.name}"]
  reloaded:
    when: len(var.reload) > 0
    command: ${concat(["/usr/local/lib/settle-alert-letsencrypt-units"], var.reload)}
  challenge:
    # This is the webroot of the role site. A deployment may empty any other.
    when: var.webroot == "/var/lib/acme-challenge"
    url: http://${var.name}/.well-known/acme-challenge/settle-${var.name}
    address: 127.0.0.1
    contains: settle-${var.name}
    covers: file#challenge
resources:
  - package:
      - certbot: {recommends: false}
      - ufw: {recommends: false, keep: true, when: var.webroot == "none"}
  - ufw_rule:
      - http: {port: 80, protocol: tcp, when: var.webroot == "none"}
  - service:
      - certbot.timer: {enable: true, steady: 0, require: package#certbot}
  - file:
      - alert: {path: /usr/local/lib/settle-alert-letsencrypt, source: expires.sh, mode: "0755"}
      - reloaded:
          when: len(var.reload) > 0
          path: /usr/local/lib/settle-alert-letsencrypt-units
          source: reloaded.sh
          mode: "0755"
      - server: # the role site includes it
          when: var.webroot == "none"
          path: /etc/letsencrypt/nginx/${var.name}.conf
          jinja: server.j2
          mode: "0644"
          parents: true
      - ${each.value}: # a strict umask would keep nginx out
          for_each:
            - /var/lib/acme-challenge
            - /var/lib/acme-challenge/.well-known
            - /var/lib/acme-challenge/.well-known/acme-challenge
          when: var.webroot == "/var/lib/acme-challenge"
          ensure: directory
          mode: "0755"
          keep: true
          undo: false
      - challenge:
          when: var.webroot == "/var/lib/acme-challenge"
          path: /var/lib/acme-challenge/.well-known/acme-challenge/settle-${var.name}
          content: "settle-${var.name}\n"
          mode: "0644"
      - hooks:
          path: /etc/letsencrypt/renewal-hooks/deploy
          ensure: directory
          parents: true
          keep: true
          require: package#certbot
      - hook: {path: "/etc/letsencrypt/renewal-hooks/deploy/reload-${var.name}", jinja: hook.j2, mode: "0755"}
program: letsencrypt.sh
run_as: root
prune: true
undo: true
