# One manifest for two distributions and three environments: a web server with
# its sites. What differs between environments are variables, and each has a file
# of them beside this one:
#
#   settle apply --var-file site/production.yaml site.yaml
#
# Without one it is the test environment. What differs between distributions is
# asked of the host. work/… stands in for /, so that this needs no root.
name: example-site-${var.env}
description: the web server of ${var.env}
vars:
  env: {enum: [test, staging, production], default: test, description: the environment that this host belongs to}
  domain: test.example.net
  banner: {type: string, default: This is a test, description: what every login shows}
  sites:
    - {name: shop, port: 8001}
    - {name: blog, port: 8002}
  root: work/${var.env}
resources:
  - file:
      - for_each: [work, "${var.root}", "${var.root}/etc", "${var.root}/log"]
        name: ${each.value}/
        path: ${each.value}
        ensure: directory
      # both distributions have the same server, under other names
      - name: sites of apache2
        path: ${var.root}/etc/apache2
        ensure: directory
        control: {unless: host.family == "rhel"}
      - for_each: ${var.sites}
        name: apache2 ${each.value.name}
        path: ${var.root}/etc/apache2/${each.value.name}.conf
        content: |
          # ${self.name} of ${var.env}
          Listen ${each.value.port}
          ServerName ${each.value.name}.${var.domain}
          ErrorLog ${APACHE_LOG_DIR}/error.log
        control: {unless: host.family == "rhel"}
        notify: exec#reload apache2
      - name: sites of httpd
        path: ${var.root}/etc/httpd
        ensure: directory
        when: host.family == "rhel"
      - for_each: ${var.sites}
        name: httpd ${each.value.name}
        path: ${var.root}/etc/httpd/${each.value.name}.conf
        content: |
          # ${self.name} of ${var.env}
          Listen ${each.value.port}
          ServerName ${each.value.name}.${var.domain}
          ErrorLog logs/error_log
        when: host.family == "rhel"
        notify: exec#reload httpd
  - exec:
      - defaults: {provider: shell}
      - reload apache2:
          description: stands in for systemctl reload apache2
          command: echo "apache2 on ${host.distribution}" >>${var.root}/log/reloads
          refreshonly: true
      - reload httpd:
          description: stands in for systemctl reload httpd
          command: echo "httpd on ${host.distribution}" >>${var.root}/log/reloads
          refreshonly: true
      - motd:
          description: a value in shell text is quoted, whatever is in it
          command: printf '%s\n' "${var.banner}" >${var.root}/etc/motd
          unless: test "$(cat ${var.root}/etc/motd)" = ${var.banner}
          require: file#${var.root}/etc/
      - backups:
          command: touch ${var.root}/etc/backups
          creates: ${var.root}/etc/backups
          when: var.env == "production"
          require: file#${var.root}/etc/
