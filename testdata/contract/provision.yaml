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
  then:
    - {do: "sed -i 's/directory: server, creates: server/directory: moved, creates: moved/' settle.yaml", verify: grep -q node1 moved/server.conf}
  waives:
    edit: a saved plan cannot bind the answer of a helper
    pruned: it keeps no records for pruning

- name: one directory twice
  resources: |
    - provision:
        - a: {helper: "true", directory: server}
        - b: {helper: "true", directory: server}
  conflict: [provision#a, provision#b]

- name: a configuration that was written by hand
  by_hand: mkdir server; echo identity=node1 >server/server.conf
  resources: |
    - provision: [server: {helper: "false", directory: server, creates: server/server.conf}]
