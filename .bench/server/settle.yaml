name: server
vars:
  users: [ana, ben, cai, dev, eli]
  apps: [1, 2, 3, 4, 5]
  settings: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20]
  sites: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20]
  backends: [10.0.0.1, 10.0.0.2, 10.0.0.3]
resources:
  - package:
      - ${each.value}:
          for_each: [at, cowsay, figlet, htop, logrotate, ncdu, pv, sl, tree, whois]
  - user:
      - ${each.value}: {for_each: "${var.users}", shell: /bin/bash, groups: [adm]}
  - file:
      - /etc/app: {ensure: directory, mode: 0755}
      - /srv/static: {source: static, recurse: true, mode: 0644}
      - /etc/app/site${each.value}.conf: {for_each: "${var.sites}", jinja: site.conf.j2, with: {item: "${each.value}"}, mode: 0644}
      - /etc/app/app${each.value}.conf: {for_each: "${var.apps}", jinja: site.conf.j2, with: {item: "${each.value}"}, mode: 0644}
      - /etc/systemd/system/app${each.value}.service: {for_each: "${var.apps}", source: app.service, mode: 0644}
  - line:
      - setting${each.value}:
          for_each: ${var.settings}
          path: /etc/environment
          line: SETTING_${each.value}=on
          match: ^SETTING_${each.value}=
  - service:
      - app${each.value}: {for_each: "${var.apps}", enable: true, subscribe: "file#/etc/app/app${each.value}.conf"}
