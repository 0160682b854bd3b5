# HAProxy, with a server for each host of the group web.
resources:
  - package:
      - haproxy: {recommends: false}
  - ufw_rule:
      - http: {port: 80, protocol: tcp, require: package#ufw}
  - file:
      - /etc/haproxy/haproxy.cfg: {jinja: haproxy.cfg.j2, mode: "0644", require: package#haproxy}
  - service:
      - haproxy: {enable: true, refresh: reload, subscribe: file#/etc/haproxy/haproxy.cfg}
