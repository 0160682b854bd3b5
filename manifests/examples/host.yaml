# Setting up a host with guards: each command runs only while the host is not
# yet as it should be, and the service is restarted when its settings changed.
# work/host stands in for /etc and /srv, so that this needs no root.
name: example-host
parallel: 2
resources:
  - exec:
      - defaults:
          provider: shell
      - directories:
          command: mkdir -p work/host/etc work/host/srv/backup
          unless: test -d work/host/etc && test -d work/host/srv/backup
      - defaults-of-sshd:
          description: stands in for the package that brings the file
          command: printf 'Port 22\nPermitRootLogin yes\n' > work/host/etc/sshd_config
          creates: work/host/etc/sshd_config
          require: exec#directories
      - no-root-login:
          command: sed -i.old 's/^PermitRootLogin .*/PermitRootLogin no/' work/host/etc/sshd_config
          unless: grep -qx 'PermitRootLogin no' work/host/etc/sshd_config
          require: exec#defaults-of-sshd
      - private-backups:
          command: chmod 700 work/host/srv/backup
          onlyif: test -n "$(find work/host/srv/backup -maxdepth 0 ! -perm 700)"
          require: exec#directories
      - restart-sshd:
          description: stands in for systemctl restart ssh
          command: echo restarted >> work/host/sshd.log
          refreshonly: true
          subscribe: [exec#defaults-of-sshd, exec#no-root-login]
