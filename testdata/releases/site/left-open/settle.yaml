edition: 3
name: left-open
resources:
  - user: [ci: {}, deploy: {uid: 4103}]
  - line: [tries: {path: /etc/left-open.conf, line: MaxAuthTries 2}]
  - ufw_rule: [database: {port: 5432, protocol: tcp, from: 203.0.113.10}]
