# PostgreSQL. Its firewall has a rule for each host of the group web.
facts:
  postgres: {command: ls -rv /etc/postgresql, format: lines, require: package#postgresql}
resources:
  - package:
      - postgresql: {recommends: false}
  - ufw_rule:
      - database-${each.value}:
          for_each: ${inventory.groups.web}
          from: ${inventory.hosts[each.value].facts.ipv4}
          port: 5432
          protocol: tcp
          require: package#ufw
  - file:
      - listen:
          path: /etc/postgresql/${host.postgres[0]}/main/conf.d/listen.conf
          content: "listen_addresses = '*'\n"
          mode: "0644"
  - line:
      - clients:
          path: /etc/postgresql/${host.postgres[0]}/main/pg_hba.conf
          line: host shop shop all scram-sha-256
  - service:
      - postgresql: {enable: true, require: ufw#firewall, subscribe: [file#listen, line#clients]}
  - postgres_role:
      - shop: {password: "${var.database_password}", require: service#postgresql}
  - postgres_database:
      - shop: {owner: shop, encoding: UTF8}
