- name: a configuration from a helper
  setup: |
    echo '{"configuration": {"identity": "node1.example.net", "plugin.nats.pass": "hunter2-of-the-reply"}}' >reply.json
  resources: |
    - provision: [server: {helper: [sh, -c, "cat >/dev/null; cat reply.json"], directory: server, creates: server/server.conf}]
  may_run: [provision#server]
  rights: permission denied
  secret: hunter2-of-the-reply
  verify: grep -q node1 server/server.conf
  drift: rm server/server.conf
