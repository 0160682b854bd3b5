# settle check has found the alert queue failing. Its answer has the secret, of which the state has only a sum.
edition: 3
name: watched
vars:
  token: {secret: true, default: hidden-token-1234}
checks:
  site: {command: grep -q listen app.conf, patience: 0}
alerts:
  queue: {provider: shell, command: "! cat backlog 2>/dev/null"}
resources:
  - file:
      - conf: {path: app.conf, content: "listen 8080\n"}
      - token: {path: token, content: "${var.token}\n", mode: "0600"}
