# A server with Debian, Ubuntu or RHEL: admins who log in with their keys and may use sudo, a
# few settings in the distribution's own sshd_config, and a job for cron. It changes the machine
# and ends logins with a password: put your own names and keys here before you apply it.
name: server
vars:
  admins:
    ana: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX ana@laptop"]
    ben: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL1xcy6SudnbA2gSLttyqoKDMk+s112+iK+QrJWIHAsU ben@laptop"]
  clients: [198.51.100.1]              # from where they log in; this address stands for the internet
  others: [root]                       # who else may become root over ssh, such as your present login
  sshd:
    PasswordAuthentication: "no"
    PermitRootLogin: prohibit-password
  names:                               # by family; that of Ubuntu is debian
    debian: {unit: ssh, ip: iproute2, cron: cron, job: apt-clean, clean: apt-get clean}
    rhel: {unit: sshd, ip: iproute, cron: cronie, job: dnf-clean, clean: dnf -q clean packages}
access:                                # a run that locks them all out takes itself back
  admins: ${keys(var.admins)}
  from: ${var.clients}
  others: ${var.others}                # a run fails if any further account gets root
resources:
  - package:
      - base: {package: [openssh-server, sudo, "${var.names[host.family].ip}", "${var.names[host.family].cron}"], recommends: false}
  - group:
      - admins: {}
  - user:
      - ${each.key}:
          for_each: ${var.admins}
          shell: /bin/bash
          groups: [admins]
          ssh_keys: ${each.value}      # exactly these: a key that leaves the list is revoked
          before: service#ssh
  - file:
      - /etc/sudoers.d/admins:
          content: "%admins ALL=(ALL:ALL) NOPASSWD: ALL\n"
          mode: "0440"
          validate: /usr/sbin/visudo -cf %
          require: package#base
      - /etc/cron.d/${var.names[host.family].job}:
          content: "17 3 * * 0 root ${var.names[host.family].clean}\n"
          mode: "0644"
          require: package#base
      - /run/sshd:                     # sshd -t needs it, and it is missing while sshd is stopped
          ensure: directory
          mode: "0755"
  - line:
      - sshd ${each.key}:
          for_each: ${var.sshd}
          path: /etc/ssh/sshd_config
          line: ${each.key} ${each.value}
          match: '^${each.key}\s'
          insert_before: '^(Include|Match)\s'   # sshd takes the first value that it reads
          validate: /usr/sbin/sshd -t -f %
          require: [package#base, file#/run/sshd]
          notify: service#ssh
  - service:
      - ssh:
          unit: ${var.names[host.family].unit}
          enable: true
          refresh: reload              # behind ssh.socket, a new Port restarts the socket too
          require: package#base
