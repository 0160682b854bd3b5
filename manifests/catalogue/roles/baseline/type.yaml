description: |
  a hardened server: admins with keys and sudo, sshd without passwords, a firewall, automatic updates, fail2ban and time

  The firewall, ufw, closes every port but that of sshd and those of each ufw_rule. On a server that is in use,
  declare these rules first. A rule that was added by hand remains in force; "settle capture" lists such rules.
  fail2ban bans an address that tries unknown names or wrong passwords. "settle help new-server" is the guide.

  A package that is pinned, or comes from backports or another repository, gets no automatic updates.
  A running program uses an updated library only after a restart. apt keeps a configuration file that you have edited
  without asking, and stores the package's new version beside it as NAME.dpkg-dist.

  If you delete the role from the manifest, pruning removes the admins' accounts, fail2ban and the automatic updates.
  The apply exits 1 when it tries to remove your own account. To keep the accounts, declare each admin as a user
  with ssh_keys in the same edit. The settings of sshd and sudo are kept, and the firewall remains on.

  "settle check" finds a fault when the firewall is off or open, sshd takes a password, or fail2ban does not work.
  It also finds a clock that has not been synchronised for a day, security updates that have not worked
  for three days, and a reboot that has been due for a week.
  It does not notice a Match block that allows passwords only for certain client addresses.

  The role runs on Debian 12 and 13, and does not support the RHEL family.
example: |
  - baseline:
      - main:
          admins:   # write your own name, and copy your public key into the project
            ana: ${jinja.lookup("file", "keys/ana.pub")}
identity: []
vars:
  admins:
    type: map
    required: true
    description: >-
      each admin's name with a public key or a list of keys.
      The account has exactly these keys, and sudo without a password.
      If a system group has the name of a new admin, such as operator, declare that group in the manifest
  root_login:
    default: true
    description: >-
      false ends root's logins over ssh; a run as root then needs --next-login ADMIN@. A Match block wins over it.
      true leaves PermitRootLogin as it is
  match_passwords:
    default: false
    description: >-
      true says that a Match block of sshd allows passwords on purpose, as for users of sftp.
      Such a block wins over the role's setting
  ssh_port:
    default: 22
    description: >-
      the port of sshd. Name the port that sshd has already, or move sshd with --next-login :PORT.
      A ban of fail2ban closes no other port
  ssh_from:
    type: list
    default: [any]
    pattern: '^(any|([0-9]{1,3}(\.[0-9]{1,3}){3}|[0-9a-fA-F]*:[0-9a-fA-F:]+)(/[0-9]{1,3})?)$'
    description: >-
      the addresses and networks for which the firewall opens the port of sshd. The note "this would close port …" means that
      the list lacks the address from which you log in, so settle has kept the previous rule, and the port is as open as before.
      Add that address, and apply again. The note suggests force, which this role does not have
  never_ban:
    type: list
    default: []
    pattern: '^([0-9]{1,3}(\.[0-9]{1,3}){3}|[0-9a-fA-F]*:[0-9a-fA-F:]+)(/[0-9]{1,3})?$'
    description: >-
      the admins' addresses and networks, which fail2ban does not ban. Those in ssh_from are not banned either.
      The list replaces ignoreip under [DEFAULT] in jail.local
  reboot_at:
    type: string
    pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$'
    description: >-
      the time, such as "04:30", at which the server reboots after an update that needs a reboot.
      By default it does not reboot
  ensure: {enum: [present], description: "to remove the role, delete it from the manifest and prune"}
check:
  - that: host.family != "rhel" && host.family != "suse"
    message: this role needs Debian, with apt and ufw
  - that: 'len(var.admins) > 0 && all(values(var.admins), # != nil && # != "" && len(flatten([#])) > 0)'
    message: name at least one admin, and give each a public key, because sshd will take no password
  - that: 'all(keys(var.admins), # matches "^[a-z_][a-z0-9_.-]*$" && # != "root")'
    message: an admin is an account other than root, with a name in lower case such as ana
  - {that: var.ssh_port >= 1 && var.ssh_port <= 65535, message: a port is 1 to 65535}
  - {that: len(var.ssh_from) > 0, message: "nobody could reach sshd; name an address, or any"}
parallel_checks: true
# The resources below install the scripts of these checks and alerts.
checks:
  keys_only:
    command: [/usr/local/lib/settle-alert-logins, keys_only, "${var.ssh_port}", "${var.root_login}"]
    covers: [file#sshd, service#ssh]
  port:
    command: [/usr/local/lib/settle-alert-logins, port, "${var.ssh_port}"]
    patience: 0
    covers: [file#sshd, service#ssh]
  fail2ban: {command: fail2ban-client status sshd, patience: 30s, covers: service#fail2ban}
alerts:
  firewall:
    command: [/usr/local/lib/settle-alert-logins, firewall]
    covers: []
  passwords:
    when: not var.match_passwords
    command: [/usr/local/lib/settle-alert-logins, passwords]
    covers: []
  never_ban:
    when: len(var.never_ban) > 0
    command: ${concat(["/usr/local/lib/settle-alert-logins", "never_ban"], var.never_ban)}
    covers: []
  jails:
    command: [/usr/local/lib/settle-alert-logins, jails]
    covers: service#fail2ban
  clock:
    command: [/usr/local/lib/settle-alert-baseline, clock]
    for: 1d
    covers: []
  index:
    command: [/usr/local/lib/settle-alert-baseline, index]
    for: 36h # the script fails when the index is that old
    covers: service#apt-daily.timer
  updates:
    command: [/usr/local/lib/settle-alert-baseline, updates]
    for: 3d
    covers: service#apt-daily-upgrade.timer
  reboot:
    command: [/usr/local/lib/settle-alert-baseline, reboot]
    for: 7d
    covers: []
resources:
  - package:
      - defaults: {recommends: false}
      - openssh-server: {keep: true, undo: false}
      - sudo: {keep: true, undo: false}
      - iproute2: {keep: true, undo: false} # for the test of access
      - ufw: {keep: true, undo: false}
      - unattended-upgrades: {}
      - dbus: {when: var.reboot_at != nil, keep: true, undo: false} # shutdown needs it for a later time
      - python3-systemd: {} # fail2ban reads the journal with it
      - fail2ban: {}

  # Ubuntu's cloud images have a system group admin. A new account joins a system group with its name only if that group is declared.
  - group:
      - admin: {when: 'host.distribution == "ubuntu" && "admin" in keys(var.admins)', keep: true}
  # The admins get in before sshd closes any other way.
  - user:
      - ${each.key}:
          for_each: ${var.admins}
          shell: /bin/bash
          ssh_keys: ${flatten([each.value])}
          before: file#sshd
  - file:
      - sudoers:
          path: /etc/sudoers.d/baseline
          content: |
            ${join(keys(var.admins), ", ")} ALL=(ALL:ALL) NOPASSWD: ALL
          mode: "0440"
          validate: /usr/sbin/visudo -cf %s
          keep: true
          require: package#sudo
      - sshd:
          # sshd takes the first value, so this file wins over 50-cloud-init.conf.
          path: /etc/ssh/sshd_config.d/00-baseline.conf
          jinja: sshd.j2
          mode: "0644"
          keep: true
          require: [package#openssh-server, file#sudoers]
  - ufw_rule:
      - baseline-ssh: {port: "${var.ssh_port}", protocol: tcp, from: "${var.ssh_from}", before: file#sshd}
  - service:
      - ssh: {enable: true, refresh: reload, keep: true, subscribe: file#sshd}
  - ufw:
      - firewall: {incoming: deny}

  - file:
      - alert: {path: /usr/local/lib/settle-alert-baseline, source: updates.sh, mode: "0755"}
      - alert-logins:
          path: /usr/local/lib/settle-alert-logins
          source: logins.sh
          mode: "0755"
          require: file#alert-fail2ban
      - alert-fail2ban: {path: /usr/local/lib/settle-alert-fail2ban, source: fail2ban.py, mode: "0755"}
      - jail: {path: /etc/fail2ban/jail.d/baseline.local, jinja: jail.j2, mode: "0644", require: package#fail2ban}
      - needrestart:
          path: /etc/needrestart/conf.d/settle.conf
          content: |
            # Managed by settle. A restart after an update would kill a running apply or undo.
            $nrconf{override_rc}{qr(^settle(?!-fleet)[.-])} = 0;
          mode: "0644"
          parents: true
      - updates:
          path: /etc/apt/apt.conf.d/90baseline
          jinja: updates.j2
          mode: "0644"
          require: package#unattended-upgrades
  - service:
      - fail2ban: {enable: true, require: package#python3-systemd, subscribe: file#jail}
      - apt-daily.timer: {enable: true, steady: 0}
      - apt-daily-upgrade.timer: {enable: true, steady: 0}

  # A container has the clock of its host, and a server may have come with another time daemon.
  - package:
      - systemd-timesyncd:
          keep: true
          unless: &has-time [systemd-detect-virt -qc, test -x /usr/sbin/chronyd, test -x /usr/sbin/ntpd]
  - service:
      - systemd-timesyncd: {enable: true, keep: true, unless: *has-time, on_refresh: check, require: package#systemd-timesyncd}
