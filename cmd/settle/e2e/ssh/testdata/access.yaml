name: office
prune: true
vars:
  admins: ana ben
  users: ana ben
  allow: ana ben
  from: 203.0.113.10
  open: 203.0.113.10
  port: 22
  shell: /bin/bash
  site: up
  extra: none
  ufw: ""
  keys: {type: map, required: true}
access:
  admins: ${split(var.admins, " ")}
  from: ${split(var.from, " ")}
checks:
  site: {command: grep -q up /etc/site, patience: 1ms}
resources:
  - user:
      - ${each.value}:
          for_each: ${split(var.users, " ")}
          shell: ${var.shell}
          ssh_keys: ["${var.keys[each.value]}"]
  - file:
      - site: {path: /etc/site, content: "${var.site}"}
      - sudo: {path: /etc/sudoers.d/admins, mode: "0440", content: "${join(split(var.users, ' '), ', ')} ALL=(ALL) NOPASSWD: ALL\n"}
      - sshd: {path: /etc/ssh/sshd_config.d/10.conf, content: "AllowUsers ${var.allow}\nPort ${var.port}\n"}
      - rules:
          path: /etc/nftables.conf
          content: |
            table inet site
            flush table inet site
            table inet site { chain c { type filter hook input priority 0; ip saddr ${var.open} tcp dport ${var.port} accept; reject; }; }
  - line:
      - pam: {path: /etc/pam.d/sshd, line: account required pam_acess.so, when: var.extra == "pam"}
  - service:
      - ssh: {subscribe: file#sshd, refresh: restart, steady: 0s}
  - exec:
      # /root/kills counts down to the load of the rules at which settle gets the signal in /root/signal.
      - load:
          command: set +e; nft -f /etc/nftables.conf; echo $(($(cat /root/kills) - 1)) >/root/kills; ! grep -qx 0 /root/kills || kill -$(cat /root/signal) $PPID
          provider: shell
          subscribe: file#rules
          require: service#ssh
          refreshonly: true
          undo: again
      - reboot: {command: "true", reboots: true, require: exec#load, when: var.extra == "reboot"}
  - ufw_rule:
      - ssh: {port: 22, protocol: tcp, from: "${var.ufw}", when: var.ufw != ""}
  - ufw:
      - firewall: {incoming: reject, when: var.ufw != ""}
