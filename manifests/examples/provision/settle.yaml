# A Choria server whose configuration a helper decides. helper.sh, helper.py and helper.rb each sign its certificate with
# a throwaway CA, which needs OpenSSL 3. After an apply, "choria server --config work/etc/choria/server.conf" starts.
# It connects once you have replaced broker.example.net in the helper, and the broker uses work/ca.pem too.
name: example-provision
resources:
  - exec:
      - ca:
          description: a throwaway CA; keep the key of a real CA off the server
          provider: shell
          command: >-
            mkdir -p work &&
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=trial -days 365 -keyout work/ca.key -out work/ca.pem
          creates: work/ca.pem
  - provision:
      - node1.example.net:
          description: what this server is, says the site
          helper: ./helper.sh
          features: [pki]
          directory: work/etc/choria
          on_shutdown: touch work/stopped  # stands in for systemctl disable --now choria-server
          inventory:
            facts: {role: web, rack: 12}
          require: exec#ca
  - exec:
      - restart:
          description: stands in for systemctl restart choria-server
          provider: shell
          command: echo restarted >> restarts.log
          cwd: work
          refreshonly: true
          subscribe: provision#node1.example.net
