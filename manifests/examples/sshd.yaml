# A configuration that must never be wrong: the new file is checked under
# another name before it takes its place. If the check fails, nothing has
# changed and nothing is restarted. sshd/sshd stands in for the real one.
name: example-sshd
resources:
  - file:
      - work: {ensure: directory, path: work}
      - work/sshd: {ensure: directory, path: work/sshd, mode: "0755", require: file#work}
      - /etc/ssh/sshd_config:
          path: work/sshd/sshd_config
          mode: "0600"
          validate: sshd/sshd -t -f %  # % is the new file until it is in place
          require: file#work/sshd
          content: |
            Port 22
            PermitRootLogin no
            PasswordAuthentication no
      - /etc/ssh/banner:
          path: work/sshd/banner
          content: "Authorized use only.\n"
          replace: false               # only if there is none: people may write their own
          require: file#work/sshd
  - exec:
      - restart-sshd:
          description: stands in for systemctl restart ssh
          command: cp work/sshd/sshd_config work/sshd/running
          refreshonly: true
          subscribe: file#/etc/ssh/sshd_config
