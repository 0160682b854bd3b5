# A Choria server whose configuration a helper decides. The same three answers in
# sh, Python and Ruby; the server is restarted when anything of it changed.
edition: 3
name: example-provision
resources:
  - provision:
      - node1.example.net:
          description: what this server is, says the site
          helper: ./helper.sh
          directory: work/etc/choria
          inventory:
            facts: {role: web, rack: 12}
  - exec:
      - restart:
          description: stands in for systemctl restart choria-server
          provider: shell
          command: echo restarted >> restarts.log
          cwd: work
          refreshonly: true
          subscribe: provision#node1.example.net
