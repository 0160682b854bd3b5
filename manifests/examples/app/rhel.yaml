# What the application needs on RHEL, its rebuilds and Fedora.
vars:
  tls: /etc/pki/tls
resources:
  - package:
      - tools: {package: [git, python3, openssl, cronie, firewalld, policycoreutils-python-utils], recommends: false}
      - postgresql-server: {recommends: false}
      - nginx: {recommends: false}
  # The package makes no cluster, and a new cluster takes no password.
  - exec:
      - cluster:
          command: postgresql-setup --initdb
          creates: /var/lib/pgsql/data/PG_VERSION
          require: package#postgresql-server
  - line:
      - password login:
          path: /var/lib/pgsql/data/pg_hba.conf
          line: host shop shop samehost scram-sha-256
          insert_before: '^host\s'
          require: exec#cluster
          notify: service#postgresql
  - service:
      - crond: {enable: true, require: package#tools}
  # With SELinux, nginx may reach the application, and systemd may start it.
  - selinux_boolean:
      - httpd_can_network_connect: {value: true, onlyif: test -e /sys/fs/selinux/enforce}
  - selinux_context:
      - /srv/shop-venv/bin(/.*)?: {setype: bin_t, onlyif: test -e /sys/fs/selinux/enforce}
  - firewalld_rule:
      - ports: {port: "${var.ports}", require: package#tools}
  - firewalld:
      - firewall: {default_zone: public}
