description: an API that nginx serves on a socket
vars:
  socket: {type: string, default: "/run/api-${var.name}.sock", pattern: '^/'}
outputs:
  url:
    description: the address of the API, for proxy_pass
    value: "http://unix:${var.socket}:/"
    require: file#conf
resources:
  - package: [nginx]
  - file:
      - conf:
          path: /etc/nginx/conf.d/api-${var.name}.conf
          content: |
            server {
              listen unix:${var.socket};
              return 200 "${var.name} is up\n";
            }
          require: package#nginx
          notify: service#nginx
  - service: [nginx: {refresh: reload}]
