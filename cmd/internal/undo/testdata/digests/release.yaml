edition: 3
hold: release
name: shop
vars: {port: 8080}
resources:
  - greeting: [motd: {text: hello}]
  - file: [conf: {path: /etc/shop.conf, source: shop.conf, mode: "0640"}]
  - exec:
      - build: {command: make, inputs: ["src/**", "!src/*.md"], relocatable: true, undo: skip}
      - release:
          command: release --port ${var.port} ${self.dir}/dist
          environment: {STAGE: live}
          require: exec#build
          subscribe: file#conf
          undo: release --previous
