description: |
  a domain that nginx serves over HTTPS, from an application, from static files or PHP, or as a redirect

  The name is the domain. The role letsencrypt gets its certificate, and accepts the terms of Let's Encrypt for you.
  The role opens ports 80 and 443 in ufw, but does not turn the firewall on. It makes "systemctl reload nginx" fail when
  nginx keeps its previous configuration, and lets systemd start nginx again after a failure.

  An apply fails unless the site itself answers for each of its domains. The checks ask the machine itself, so they test
  neither DNS nor a firewall. "settle check" also finds a fault when the certificate that nginx serves is near its end,
  when nginx would not start again with its files, or when another program has a port of the site.

  The logs are in /var/log/nginx. To rotate them, declare the package logrotate, which a minimal Debian lacks.

  The role runs on Debian 12 and 13. It does not support the RHEL family.
example: |
  - site:
      - shop.example.org: {proxy: "http://127.0.0.1:8000"}
vars:
  aliases:
    type: list
    default: []
    verbatim: true
    pattern: '^[a-z0-9-]+(\.[a-z0-9-]+)*$'
    description: further domains with the same content, such as www.example.org
  proxy:
    type: string
    pattern: '^(https?://([\w.-]+|\[[0-9a-f:]+\])(:[0-9]+)?/?|unix:(/[\w.@+-]+)+)$'
    description: |
      the application that gets the requests and WebSockets: a URL without a path, such as http://127.0.0.1:8000,
      or a socket, such as unix:/run/gunicorn.sock

      www-data has to be able to write to a socket; give a program of the role app a port instead.
      If the application has a spare_port, nginx sends the requests there during a restart.
      nginx does not verify the certificate of an https application, and looks a name up only when it starts or reloads.
      It buffers answers, so server-sent events need "proxy_buffering off;" under config.
  redirect:
    type: string
    pattern: '^https?://[\w.:/~%-]+$'
    description: >-
      the URL to which the site has moved, such as https://example.org.
      nginx appends the path of each request, and answers with 301
  root:
    type: path
    pattern: '^/[^\x00-\x1f"\\$]+$'
    description: >-
      a directory of static files that www-data can read.
      Names that begin with a dot are not served, except /.well-known
  php:
    type: string
    pattern: '^(/[\w.@+-]+)+$'
    description: |
      the socket of a pool that runs the .php files under root, such as the output socket of the role php

      A path without a file goes to /index.php. Without this property, nginx sends the text of a .php file.
      A location of config that takes the request for a .php file answers 404, unless it contains
      "include snippets/php-DOMAIN.conf;", which runs the file. If such a location comes to a .php file by an alias,
      root, rewrite or try_files of its own, nginx sends the text.
  https: {default: true, description: "whether the site has HTTPS, to which HTTP then redirects"}
  authority:
    type: string
    description: "as for letsencrypt: staging, or the URL of another authority than Let's Encrypt"
  email: {type: string, description: "as for letsencrypt: the contact of a new account at the authority"}
  certificate:
    type: path
    pattern: '^/[^\x00-\x1f"\\$]+$'
    description: >-
      a certificate of your own with its chain, in place of Let's Encrypt.
      Let the site require its resource; an apply reloads nginx when it serves a previous one
  key: {type: path, pattern: '^/[^\x00-\x1f"\\$]+$', description: the private key of certificate}
  max_upload:
    type: string
    default: 10m
    pattern: '^[0-9]+[kKmMgG]?$'
    description: the largest body of a request. With php, raise the pool's upload_max_filesize too
  health:
    type: string
    pattern: '^/\S*$'
    description: |
      a path that has to answer with 2xx

      Without health and contains, the check asks /, and also accepts a redirect and 401. It accepts 403 with proxy or
      config, and a refusal such as 404 with proxy. With config, which may ask for a password, a second check then asks
      an http application directly.
  contains:
    type: string
    pattern: '^.+$'
    description: a text that the answer to the check has to contain, with a status of 2xx
  patience:
    type: string
    description: >-
      how long the check may fail after a change before the whole run is undone.
      By default 30s with proxy, and otherwise 0s
  config:
    default: ""
    verbatim: true
    description: |
      further directives of nginx for the server block. They do not apply to the challenge of the authority

      A proxy_set_header replaces the role's header of that name. Within a location, it makes nginx drop all of the
      role's headers there. In the same way, an add_header within a location drops those outside of it.
  ensure: {enum: [present], description: "to remove a site, delete it from the manifest and prune"}
check:
  - that: host.family != "rhel"
    message: the role site does not support the RHEL family
  - that: var.name matches "^[a-z0-9-]+([.][a-z0-9-]+)*$"
    message: the name of a site is its domain in lower case, such as shop.example.org
  - that: 'count([var.proxy != nil, var.root != nil, var.redirect != nil], #) == 1'
    message: give either proxy for an application, or root for static files, or redirect
  - that: 'all([float(trim(regexFind(var.proxy ?? "", ":[0-9]+/?$") ?? "80", ":/"))], # >= 1 && # <= 65535)'
    message: a port is 1 to 65535
  - {that: var.php == nil || var.root != nil, message: php needs root}
  # This finds a "location /PATH" without ^~ that has deny, internal, return 4xx, auth_basic or auth_request.
  - that: >-
      var.php == nil || not (var.config matches
      '(?m)^[^#\\n]*location\\s+"?/[^{\\s]*\\s*[{](([^{}]|[{][^{}]*[}])*(;|[{][^{}]*[}]))?\\s*(if\\b[^{}]*[{]\\s*)?(deny\\s|internal;|return\\s+4|auth_(basic|request)\\s+([^o\\s]|o[^f]))')
    message: >-
      config restricts a path, but nginx would still run the .php files below that path for anyone;
      write "location ^~ PATH", and see settle help sites#php
  - that: var.redirect == nil || var.health == nil && var.contains == nil
    message: a redirect has no content of its own, so leave out health and contains
  - that: >-
      var.redirect == nil ||
      regexReplace(var.redirect, "^https?://([^/]*).*", "$1") not in concat([var.name], var.aliases)
    message: the site would redirect to itself; give the other domain a site of its own
  - that: (var.certificate == nil) == (var.key == nil)
    message: give certificate and key together
parallel_checks: true
checks:
  answers:
    url: '${var.https ? "https" : "http"}://${var.name}${var.health ?? "/"}'
    address: 127.0.0.1
    ca: '${var.https ? (var.certificate ?? ("/etc/letsencrypt/live/" + var.name + "/cert.pem")) : nil}'
    # Without config, 403 means that nginx cannot read the static files.
    status: >-
      ${var.health != nil || var.contains != nil ? nil : concat([200, 204, 301, 302, 303, 307, 308, 401],
      var.proxy != nil ? [403, 404, 405, 426] : var.config != "" ? [403] : [])}
    contains: ${var.contains ?? nil}
    patience: '${var.patience ?? (var.proxy == nil ? "0s" : "30s")}' # an application needs time to start
    covers: all
  application:
    when: var.config != "" && var.health == nil && var.contains == nil && (var.proxy ?? "") startsWith "http:"
    url: '${(var.proxy ?? "") startsWith "http:" ? trimSuffix(var.proxy, "/") : "http://localhost"}/'
    header: {Host: "${var.name}", X-Forwarded-Proto: '${var.https ? "https" : "http"}'}
    status: [200, 204, 301, 302, 303, 307, 308, 400, 401, 403, 404, 405, 426]
    patience: ${var.patience ?? "30s"}
    covers: all
  reached:
    command: ${concat(["/usr/local/lib/settle-check-site", var.name], var.aliases)}
    environment:
      SCHEMES: '${var.https ? "http https" : "http"}'
      CERTIFICATE: '${var.https ? (var.certificate ?? "") : ""}'
      ADDRESS: ${host.ipv4 ?? ""}
      PAGE: ${var.health ?? "/"}
    patience: 0
    covers: all
  reloaded:
    command: '${concat(["/usr/local/lib/settle-alert-nginx", "reloaded", "80"], var.https ? ["443"] : [])}'
    patience: 0
    covers: all
alerts:
  served:
    when: var.https
    command:
      - /usr/local/lib/settle-alert-site
      - ${var.name}
      - ${var.certificate ?? ("/etc/letsencrypt/live/" + var.name + "/cert.pem")}
      - ${var.certificate == nil}
  starts: {command: [/usr/local/lib/settle-alert-nginx, starts]}
  ports:
    command: '${concat(["/usr/local/lib/settle-alert-nginx", "ports", "80"], var.https ? ["443"] : [])}'
    covers: [] # the fault of the service does not name the other program
  standalone: {command: [/usr/local/lib/settle-alert-nginx, standalone], covers: []}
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
  - package:
      - nginx: {recommends: false}
      - ufw: {recommends: false, keep: true}
      - curl: {recommends: false, keep: true}
      - openssl: {keep: true, when: var.https}
  - ufw_rule:
      - http: {port: 80, protocol: tcp}
      - https: {port: 443, protocol: tcp, when: var.https}
  - file:
      - defaults: {mode: "0644", parents: true, require: package#nginx}
      - port-holder: {path: /usr/local/lib/settle-port-holder, source: port-holder.sh, mode: "0755"}
      - reload: {path: /usr/local/sbin/reload-nginx, source: reload-nginx, mode: "0755"}
      - alert: {path: /usr/local/lib/settle-alert-site, source: served.sh, mode: "0755", when: var.https}
      - nginx-alert: {path: /usr/local/lib/settle-alert-nginx, source: nginx.sh, mode: "0755"}
      - check: {path: /usr/local/lib/settle-check-site, source: reached.sh, mode: "0755"}
      - php:
          when: var.php != nil
          path: /etc/nginx/snippets/php-${var.name}.conf
          jinja: php.j2
          before: file#server
      # The role letsencrypt has a server there for each certificate without a site.
      - standalone: {path: /etc/nginx/conf.d/standalone.conf, content: "include /etc/letsencrypt/nginx/*.conf;\n"}
      # At a boot, an address or a name of its configuration may come later than nginx.
      - unit:
          path: /etc/systemd/system/nginx.service.d/reload.conf
          content: |
            [Service]
            ExecReload=
            ExecReload=/usr/local/sbin/reload-nginx
            Restart=on-failure
            RestartSec=10s
          require: file#reload
      - server: {path: "/etc/nginx/conf.d/site-${var.name}.conf", jinja: server.j2}
  - service:
      - nginx: {enable: true, refresh: reload, steady: 0, subscribe: [file#server, file#php, file#standalone]}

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
      - new-certificate:
          when: var.https && var.certificate != nil && not (var.config contains "ssl_certificate")
          command: systemctl reload nginx
          cwd: /
          provider: shell
          shell: [/bin/bash, -euo, pipefail, -c]
          onlyif: |
            declared=$(openssl x509 -in "$CERTIFICATE")
            answer=$(timeout 10 openssl s_client -connect 127.0.0.1:443 -servername "$DOMAIN" </dev/null 2>/dev/null) || :
            [[ $answer == *"BEGIN CERTIFICATE"* && $answer != *"$declared"* ]]
          environment: {DOMAIN: "${var.name}", CERTIFICATE: '${var.certificate ?? ""}', SSL_CERT_FILE: /dev/null}
          require: [service#nginx, package#openssl]
          undo: again
