# The server web1 of the guides in one file, as it is at their end.
name: server
hosts: hosts.yaml
prune: true
access: {admins: [ana], from: [127.0.0.1], others: [], login: true}
resources:
  - baseline: [main: {admins: {ana: '${jinja.lookup("file", "ana.pub")}'}, root_login: false}]
  - package: [python3-venv]
  - postgres: [shop: {password: bench-database}]
  - app:
      - shop:
          code: {url: /srv/git/shop.git, ref: v1}
          build: python3 -m venv .venv && .venv/bin/pip install -r requirements.txt
          migrate: .venv/bin/python manage.py migrate
          command: .venv/bin/python shop.py
          shared: [media]
          port: 8000
          health: /health
          environment: {DATABASE_URL: "${output.postgres.shop.url}", SESSION_KEY: bench-session}
          require: package#python3-venv
  - site: [shop.example.org: {proxy: "${output.app.shop.url}"}]
  - backup:
      - main: {repository: /srv/restic, on_root_filesystem: true, password: bench-backup, paths: [/etc, "${output.app.shop.data}"], postgres: [shop]}
  - monitor: [main: {to: "syslog://", program: /share/settle}]
  - wireguard: [wg0: {addresses: {web1: 10.8.0.1}}]
  - pull: [shop: {url: /srv/git/shop.git, ref: main, program: /share/settle, schedule: "2199-01-01 00:00"}]
