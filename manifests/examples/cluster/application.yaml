# The application. Each server declares the migration, and only the first finds something to do.
checks:
  application: {url: "http://127.0.0.1:${var.port}/", tries: 10, try_sleep: 500ms}
resources:
  - package:
      - runtime: {package: [python3, postgresql-client], recommends: false}
  - user:
      - shop: {system: true}
  - ufw_rule:
      - application-${each.value}:
          for_each: ${inventory.groups.balancers}
          from: ${inventory.hosts[each.value].facts.ipv4}
          port: ${var.port}
          protocol: tcp
          require: package#ufw
  - file:
      - connection:
          path: /etc/shop.conf
          group: shop
          mode: "0640"
          content: |
            [shop]
            host=${inventory.hosts[inventory.groups.db[0]].facts.ipv4}
            dbname=shop
            user=shop
            password=${var.database_password}
            connect_timeout=5
  - exec:
      - migrate:
          command: sh migrate.sh
          unless: sh migrate.sh --check
          cwd: .
          environment: {PGSERVICEFILE: /etc/shop.conf, PGSERVICE: shop}
          require: [package#runtime, file#connection]
  - file:
      - code: {path: /srv/shop.py, source: shop.py, mode: "0644", require: exec#migrate}
      - unit:
          path: /etc/systemd/system/shop.service
          mode: "0644"
          content: |
            [Service]
            User=shop
            Environment=PGSERVICEFILE=/etc/shop.conf PGSERVICE=shop
            ExecStart=/usr/bin/python3 /srv/shop.py ${inventory.name} ${var.port}
            Restart=on-failure

            [Install]
            WantedBy=multi-user.target
  - service:
      - shop: {enable: true, subscribe: [file#code, file#unit]}
