# A server that is reloaded whenever its configuration changes, and only then:
# the file is compared, what differs is put in its place in one step, and the
# reload stays owed until it has succeeded. work/httpd stands in for / and
# httpd/systemctl for the real one, so that this needs no root.
name: example-httpd
resources:
  - file:
      - work: {ensure: directory, path: work}
      - work/httpd: {ensure: directory, path: work/httpd, require: file#work}
      - /etc/httpd/conf/httpd.conf:
          path: work/httpd/httpd.conf
          source: httpd/httpd.conf
          mode: "0644"
          require: file#work/httpd
  - exec:
      - systemctl reload httpd:
          command: httpd/systemctl reload httpd
          refreshonly: true
          subscribe:
            - file#/etc/httpd/conf/httpd.conf
