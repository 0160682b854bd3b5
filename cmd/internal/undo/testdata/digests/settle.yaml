edition: 3
name: shop
vars: {port: 8080}
access:
  admins: [root]
  from: [192.0.2.0/24]
checks:
  up: {command: "true"}
resources:
  - greeting: [motd: {text: hello}]
  - file: [conf: {path: /etc/shop.conf, source: shop.conf, mode: "0640"}]
  - exec:
      - release:
          command: release --port ${var.port}
          environment: {STAGE: live}
          returns: [0, 2]
          timeout: 1m
          subscribe: file#conf
