# A web server of Debian: the package, its site, and the service, which reads the site
# again whenever it changes. A site with a mistake stops nothing: nginx refuses it, goes on
# with the previous site, and its own words are in the report. The reload stays owed until an
# apply with a site that nginx accepts.
name: nginx
vars:
  port: 8080
resources:
  - package:
      - nginx: {}
  - file:
      - defaults: {require: package#nginx}
      - /etc/nginx/sites-enabled/default: {ensure: absent}
      - /etc/nginx/conf.d/hello.conf:
          mode: "0644"
          content: |
            server {
              listen ${var.port};
              location / {
                return 200 "hello\n";
              }
            }
  - service:
      - nginx:
          enable: true
          refresh: reload
          subscribe:
            - package#nginx
            - file#/etc/nginx/sites-enabled/default
            - file#/etc/nginx/conf.d/hello.conf
