# What the application needs on Debian and Ubuntu.
vars:
  tls: /etc/ssl
resources:
  - package:
      - tools: {package: [git, python3-venv, openssl, cron, ufw], recommends: false}
      - postgresql: {recommends: false, before: service#postgresql}
      - nginx: {recommends: false}
  - ufw_rule:
      - port-${each.value}: {for_each: "${var.ports}", port: "${each.value}", protocol: tcp, require: package#tools}
  - ufw:
      - firewall: {incoming: deny}
