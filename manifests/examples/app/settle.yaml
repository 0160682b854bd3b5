# A Python application on a server with Debian, Ubuntu or RHEL: its code from git, its packages in a
# virtual environment, PostgreSQL, nginx with a certificate, a nightly job and the firewall. It changes
# the machine, so name your own repository, and check the port of ssh, before you apply it:
#
#   SETTLE_VAR_database_password=… settle apply
name: shop
prune: true
vars:
  repository: https://git.example.org/shop.git
  tag: v1
  domain: shop.example.org
  ports: [22, 80, 443]
  database_password: {type: string, secret: true, required: true}
include: # the packages, the firewall, and var.tls
  - {file: debian.yaml, when: host.family == "debian"}
  - {file: rhel.yaml, when: host.family == "rhel"}
facts:
  secret_key: {file: /etc/shop/key, generate: 48}
# The page goes through nginx, and reads from the database. A run that breaks it takes itself back.
checks:
  page:
    url: https://${var.domain}/
    address: 127.0.0.1
    ca: ${var.tls}/certs/shop.crt
    tries: 10
    try_sleep: 500ms
resources:
  - user:
      - shop: {system: true}
  - service:
      - postgresql: {enable: true, refresh: reload}
  - postgres_role:
      - shop: {password: "${var.database_password}"}
  - postgres_database:
      - shop: {owner: shop, encoding: UTF8}
  - git:
      - /srv/shop: {url: "${var.repository}", ref: "${var.tag}", user: shop, require: package#tools}
  - pip:
      - /srv/shop-venv: {requirements: /srv/shop/requirements.txt, user: shop}
  - certificate:
      - shop: {names: ["${var.domain}"], path: "${var.tls}/certs/shop.crt", key: "${var.tls}/private/shop.key", require: package#tools}
  - file:
      - settings:
          path: /etc/shop/settings.json
          group: shop
          mode: "0640"
          jinja: settings.json.j2
          with: {secret_key: "${host.secret_key}"}
      - unit:
          path: /etc/systemd/system/shop.service
          mode: "0644"
          content: |
            [Unit]
            After=postgresql.service

            [Service]
            User=shop
            ExecStart=/srv/shop-venv/bin/python -B /srv/shop/app.py serve
            Restart=on-failure

            [Install]
            WantedBy=multi-user.target
      - site:
          path: /etc/nginx/conf.d/shop.conf
          mode: "0644"
          require: package#nginx
          content: |
            server {
              listen 443 ssl;
              server_name ${var.domain};
              ssl_certificate ${var.tls}/certs/shop.crt;
              ssl_certificate_key ${var.tls}/private/shop.key;
              location / { proxy_pass http://127.0.0.1:8000; }
            }
  - service:
      - shop:
          enable: true
          require: postgres_database#shop
          subscribe: [git#/srv/shop, pip#/srv/shop-venv, file#settings, file#unit]
      - nginx:
          enable: true
          refresh: reload
          subscribe: [file#site, certificate#shop]
  - cron:
      - cleanup: {schedule: "30 2 * * *", user: shop, command: /srv/shop-venv/bin/python -B /srv/shop/app.py cleanup, require: package#tools}
