edition: 3
description: |
  a domain that nginx serves over HTTPS, from an application or from static files

  The name is the domain. The role letsencrypt gets its certificate, and accepts the terms of Let's Encrypt for you.
  The role opens ports 80 and 443 in ufw, but does not turn the firewall on. It also makes "systemctl reload nginx"
  fail when nginx keeps its former configuration, as it does when a port is taken.

  "settle check" finds a fault when the certificate that nginx serves has less than a sixth of its life left.

  The role runs on Debian 12 and 13. It does not support the RHEL family.
example: |
  - site:
      - shop.example.org: {proxy: "http://127.0.0.1:8000"}
vars:
  aliases: {type: list, default: [], pattern: '^[a-z0-9-]+(\.[a-z0-9-]+)*$', description: "further domains with the same content, such as www.example.org"}
  proxy:
    type: string
    pattern: '^http://([A-Za-z0-9.-]+|\[[0-9a-f:]+\])(:[0-9]+)?$'
    description: the application that gets the requests and WebSockets, such as http://127.0.0.1:8000, without a path
  root:
    type: path
    pattern: '^/[^\x00-\x1f"\\$]+$'
    description: a directory of static files that www-data can read. Names that begin with a dot are not served, except /.well-known
  https: {default: true, description: "whether the site has HTTPS, to which HTTP then redirects"}
  authority: {type: string, description: "as for letsencrypt: staging, or the URL of another authority than Let's Encrypt"}
  email: {type: string, description: "as for letsencrypt: the contact of a new account at the authority"}
  certificate: {type: path, pattern: '^/[^\x00-\x1f"\\$]+$', description: "a certificate of your own with its chain, in place of Let's Encrypt. Let the site subscribe to its resource"}
  key: {type: path, pattern: '^/[^\x00-\x1f"\\$]+$', description: the private key of certificate}
  max_upload: {type: string, default: 10m, pattern: '^[0-9]+[kKmMgG]?$', description: the largest body of a request}
  health:
    type: string
    pattern: '^/\S*$'
    description: a path that has to answer with 2xx. Without it, the check asks /, and with proxy also accepts a redirect or a refusal such as 404
  config: {default: "", description: further directives of nginx for the server block}
  ensure: {enum: [present], description: "to remove a site, delete it from the manifest and prune"}
check:
  - that: host.family != "rhel"
    message: the role site does not support the RHEL family
  - that: var.name matches "^[a-z0-9-]+([.][a-z0-9-]+)*$"
    message: the name of a site is its domain in lower case, such as shop.example.org
  - that: (var.proxy == nil) != (var.root == nil)
    message: give either proxy for an application, or root for static files
  - that: (var.certificate == nil) == (var.key == nil)
    message: give certificate and key together
checks:
  answers:
    url: '${var.https ? "https" : "http"}://${var.name}${var.health ?? "/"}'
    address: 127.0.0.1
    ca: '${var.https ? (var.certificate ?? ("/etc/letsencrypt/live/" + var.name + "/cert.pem")) : nil}'
    status: "${var.health == nil && var.proxy != nil ? [200, 204, 301, 302, 303, 307, 308, 401, 403, 404, 405, 426] : nil}"
    patience: '${var.proxy == nil ? "0s" : "30s"}' # an application needs time to start
  # After a failed reload the site still answers, but nginx would not survive a restart.
  reloaded:
    provider: shell
    command: |
      set -e
      systemctl is-active nginx
      systemctl show -p ReloadResult nginx | grep -q =success && exit
      echo 'the last reload of nginx has failed: correct the cause, and run systemctl reload nginx'; exit 1
    patience: 0
alerts:
  served:
    when: var.https
    command:
      - /usr/local/lib/settle-alert-site
      - ${var.name}
      - ${var.certificate ?? ("/etc/letsencrypt/live/" + var.name + "/cert.pem")}
      - ${var.certificate == nil}
resources:
  # Debian's default site listens on [::]:80, so the package cannot start on a kernel without IPv6.
  - file:
      - default:
          path: /etc/nginx/sites-enabled/default
          content: "server { listen 80 default_server; return 404; }\n"
          parents: true
          unless: test -e /proc/net/if_inet6 -o -e /etc/nginx/nginx.conf
          keep: true
          before: package#nginx
  - package: [nginx: {recommends: false}, ufw: {recommends: false, keep: true}, openssl: {keep: true, when: var.https}]
  - ufw_rule:
      - http: {port: 80, protocol: tcp}
      - https: {port: 443, protocol: tcp, when: var.https}
  - file:
      - defaults: {mode: "0644", parents: true, require: package#nginx}
      - reload: {path: /usr/local/sbin/reload-nginx, source: reload-nginx, mode: "0755"}
      - alert: {path: /usr/local/lib/settle-alert-site, source: served.sh, mode: "0755", when: var.https}
      - unit:
          path: /etc/systemd/system/nginx.service.d/reload.conf
          content: "[Service]\nExecReload=\nExecReload=/usr/local/sbin/reload-nginx\n"
          require: file#reload
      - server: {path: "/etc/nginx/conf.d/site-${var.name}.conf", jinja: server.j2}
  - service:
      - nginx: {enable: true, refresh: reload, steady: 0, subscribe: file#server}

  # nginx has to answer the authority before the certificate exists, so HTTPS follows in a second step.
  - letsencrypt:
      - ${var.name}:
          when: var.https && var.certificate == nil
          aliases: ${var.aliases}
          authority: ${var.authority ?? nil}
          email: ${var.email ?? nil}
          webroot: /var/lib/acme-challenge
          reload: nginx
          require: [service#nginx, ufw_rule#http]
          before: file#https
  - file:
      - https:
          when: var.https && var.certificate == nil
          path: /etc/nginx/snippets/https-${var.name}.conf
          jinja: https.j2
          mode: "0644"
  - exec:
      - https:
          when: var.https && var.certificate == nil
          command: systemctl try-reload-or-restart nginx
          cwd: /
          refreshonly: true
          subscribe: file#https
          undo: again
