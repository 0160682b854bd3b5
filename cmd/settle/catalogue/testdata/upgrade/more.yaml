# What the server has beside the files of the guides.
edition: 3
resources:
  - package: [locales, tzdata, cron, python3-venv, busybox-static, wireguard-go]
  - locale: [en_US.UTF-8: {default: true, require: package#locales}]
  - timezone: [Europe/Berlin: {require: package#tzdata}]
  - cron: [clean: {schedule: "30 2 * * *", command: /bin/true, require: package#cron}]
  - service: [postgresql: {subscribe: locale#en_US.UTF-8}] # a running server does not see a new locale
  - postgres_database:
      - shop: {locale: en_US.UTF-8, extensions: [pg_trgm]}
  - pip:
      - /srv/venv: {packages: [prices], options: [--no-index, --find-links, /srv/wheels]}
  - app:
      - prices: {command: "/srv/venv/bin/python -c 'import prices, signal; signal.pause()'", restart_on: pip#/srv/venv}
  - letsencrypt:
      - mail.example.org: {}
  - job:
      - clean: {command: "true", schedule: "2199-01-01 00:00"}
  - docker:
      - main: {public_ports: [8080], settings: {storage-driver: vfs}}
  - wireguard:
      - wg0: {addresses: {server.example.org: 10.8.0.1}, require: package#wireguard-go}
