- name: a new account is an admin, and sshd refuses passwords despite cloud-init
  offline: true
  packages: openssh-server sudo iproute2 ufw unattended-upgrades python3-systemd fail2ban
  setup: |
    echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/50-cloud-init.conf
  resources: |
    - baseline:
        - main:
            admins:
              cleo: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX cleo@laptop]
            never_ban: [192.0.2.0/24]
            reboot_at: "04:30"
  may_run: ["*"]
  verify: |
    runuser -u cleo -- sudo -n true
    sshd -T | grep -ix 'passwordauthentication no'
    ufw status | grep '^22/tcp .*ALLOW'
    fail2ban-client get sshd ignoreip | grep -F 192.0.2.0/24
    apt-config dump | grep 'Automatic-Reboot-Time "04:30"'
  undone: "! grep -rs cleo /etc/passwd /etc/sudoers.d"
