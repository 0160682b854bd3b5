description: a site that passes /api/ on to a backend
vars:
  port: 80
  backend: {type: string, required: true, description: the address of the backend}
resources:
  - package: [nginx]
  - file:
      - conf:
          path: /etc/nginx/conf.d/front-${var.name}.conf
          content: |
            server {
              listen 127.0.0.1:${var.port};
              location /api/ { proxy_pass ${var.backend}; }
            }
          require: package#nginx
          notify: service#nginx
  - service: [nginx: {enable: true}]
