# nginx in front of applications, on Debian: one site for each item of a list, with TLS
# where the item asks for it. The backends want a password, which is kept encrypted.
# Create that file first, for your own key and the server's:
#
#   cat ~/.ssh/id_ed25519.pub /etc/ssh/ssh_host_ed25519_key.pub >.recipients
#   settle secret edit secrets.yaml.age     # write: backend_password: …
name: sites
vars:
  sites:
    - name: shop.example.net
      tls: true
      backends: [127.0.0.1:9001, 127.0.0.1:9002]
    - name: wiki.example.net
      aliases: [docs.example.net]
      backends: [127.0.0.1:9003]
  listen: {http: "80", https: "443"}
  backend_password: {secret: true, required: true}
vars_from: secrets.yaml.age
resources:
  - package:
      - nginx: {}
      - openssl: {}
  - exec:
      # A self-signed certificate, until you put your own there.
      - certificate ${each.value.name}:
          for_each: ${var.sites}
          when: each.value.tls ?? false
          command: >-
            openssl req -x509 -newkey rsa:2048 -nodes -days 365
            -subj /CN=${each.value.name} -addext subjectAltName=DNS:${each.value.name}
            -keyout /etc/ssl/private/${each.value.name}.key -out /etc/nginx/${each.value.name}.crt
          creates: /etc/nginx/${each.value.name}.crt
          require: [package#nginx, package#openssl]
          notify: service#nginx
  - file:
      - defaults: {require: package#nginx, notify: service#nginx}
      - /etc/nginx/sites-enabled/default: {ensure: absent}
      - /etc/nginx/conf.d/${each.value.name}.conf:
          for_each: ${var.sites}
          jinja: site.conf.j2
          mode: "0600"
          with: {site: "${each.value}"}
  - service:
      - nginx: {enable: true, refresh: reload}
