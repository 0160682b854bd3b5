vars: {port: 8080, host: web1}
resources:
  - exec:
      - stdin: {command: cat, stdin: "listen ${port} on ${host} ${PATH}"}
      - script: {command: cat, stdin: "host=${var.host}; echo ${host}"}
      - posix: {command: "echo ${port}"}
      - list: {command: [echo, "${port}"]}
      - shell: {command: "set -e; for port in 1 2; do echo ${port}; done", provider: shell}
      - literal: {command: "echo $HOME ${var.port}"}
      - cwd: {command: /bin/true, cwd: "/${port}"}
      - home: {command: /bin/true, cwd: "/$APP/${var.port}"}
