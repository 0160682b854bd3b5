- name: a firewall that keeps ssh open
  offline: true
  shares: offline
  packages: ufw iptables openssh-server
  setup: ufw --force reset; systemctl start ssh
  resources: |
    - ufw: [firewall: {incoming: deny, logging: "off"}]
    - ufw_rule: [ssh: {port: 22, protocol: tcp, action: limit}]
  rights: root
  waives: {edit: it reads no file of the project, secret: a policy is no secret, pruned: the last step shows that it stays}
  verify: iptables -S | grep -e '-P INPUT DROP' && iptables -C INPUT -j ufw-before-input
  undone: ufw status | grep inactive && ! ufw show added | grep 22
  drift: ufw disable
  then:
    - {do: iptables -F INPUT, shows: [the kernel does not have its rules]}
    - do: iptables -P INPUT ACCEPT; ip6tables -F ufw6-user-input; systemctl disable ufw
      shows: [policy for INPUT is ACCEPT, its rules for IPv6, it does not start at boot]
      verify: iptables -S | grep -e '-P INPUT DROP' && ip6tables -S ufw6-user-input | grep 22 && systemctl is-enabled ufw
    - do: |
        systemctl mask ufw; settle apply >out && exit 1; grep 'unmet/ufw#firewall .*is masked' out
        systemctl unmask ufw
      stable: true
    - {do: ufw default allow incoming, shows: [incoming allow → deny], undone: "iptables -S | grep -e '-P INPUT ACCEPT'"}
    - {do: "sed -i 's/action: limit/ensure: absent/' settle.yaml", refused: this would close port 22 of sshd}
    - {do: "sed -i 's/ensure: absent/action: deny/' settle.yaml", refused: this would close port 22 of sshd}
    - resources: "- ufw: [firewall: {enabled: false}]"
      do: |
        sed -i 's/enabled: false//' settle.yaml; settle apply --prune | tr -s ' \n' ' ' | grep 'would close port 22'; ufw status | grep 22/tcp
        sed -i 's/{}/{enabled: false}/' settle.yaml
      verify: ufw status | grep inactive
    - resources: "- ufw: [firewall: {}]"
      do: ufw delete limit 22/tcp
      refused: this would close port 22 of sshd
    - do: |
        ufw allow from 10.0.0.0/8 to any port 22; ufw allow in on wg0; ufw allow to 192.0.2.3
        SSH_CONNECTION='192.0.2.1 5000 192.0.2.2 22' settle apply | tr -s ' \n' ' ' | grep 'of sshd for 192.0.2.1'
      verify: ufw status | grep -w active
    - {resources: "  []", do: settle apply --prune, stable: true}

- name: a firewall that was enabled by hand
  offline: true
  shares: offline
  packages: ufw iptables openssh-server
  by_hand: ufw --force reset; ufw allow OpenSSH; ufw --force enable
  resources: |
    - ufw: [firewall: {incoming: deny}]
    - ufw_rule: [ssh: {port: 22, protocol: tcp}]
  verify: test "$(ufw show added | grep -c ^ufw)" = 1
  then:
    - do: | # a profile that is respelled is still pruned, and the plan knows which rules ssh needs
        rules() { echo "resources: [ufw_rule: [$1]]" >rules.yaml; settle "$2" --prune rules.yaml; }
        systemctl start ssh; rules 'a: {port: OpenSSH, from: 10.1.1.1}' apply
        rules 'a: {port: 22, protocol: tcp, from: 10.1.1.1}, b: {port: 22, from: 10.2.2.2}' apply; ufw delete allow OpenSSH
        rules 'c: {port: 80}' plan | grep ' 2 may run'; rules 'c: {port: 22}' plan | grep ' 2 to remove'
        ufw allow OpenSSH; rules 'c: {port: 80, ensure: absent}' apply
      stable: true
    - do: | # a timer keeps the rule that the last logins need
        from() { echo "{undo: never, prune: true, resources: [ufw_rule: [a: {port: 22, from: $1}]]}" >from.yaml; settle apply from.yaml; }
        log_in() { logger -t sshd "Accepted publickey for ${2:-root} from $1 port 5000 ssh2"; journalctl --sync; }
        from 192.0.2.1; ufw delete allow OpenSSH
        log_in 10.1.1.1 nobody; from 10.1.1.1 | tr -s ' \n' ' ' | grep 'for 192.0.2.1/32, and no admin is known'
        from '192.0.2.1, ensure: absent' | tr -s ' \n' ' ' | grep 'failed .*for 192.0.2.1/32, and no admin is known'
        log_in 192.0.2.1; log_in 10.1.1.1 nobody; from 10.1.1.1 | tr -s ' \n' ' ' | grep 'of sshd for 192.0.2.1: log in once'
        log_in 10.1.1.1; from 10.1.1.1 | grep removed
        ufw allow OpenSSH; ufw delete allow from 10.1.1.1 to any port 22
        from '[10.1.1.1, 192.0.2.1], protocol: tcp, action: deny' | tr -s ' \n' ' ' | grep 'of sshd for 10.1.1.1'
        journalctl --rotate; rm -f /*/log/journal/*/*@*
      stable: true
    - resources: | # the firewall waits for sshd, although it is written first
        - ufw: [firewall: {incoming: deny}]
        - ufw_rule: [ssh: {port: 2222, protocol: tcp}]
        - file: [/etc/ssh/sshd_config.d/port.conf: {content: "Port 2222\n"}]
        - service: [ssh: {subscribe: "file#/etc/ssh/sshd_config.d/port.conf"}]
      do: ufw --force reset
      undone: ufw status | grep inactive && test ! -e /etc/ssh/sshd_config.d/port.conf
      verify: ufw status | grep -w active
    - do: | # sshd moves behind the firewall after the turn of ufw, and the rule does not
        cp settle.yaml good.yaml
        echo "- exec: [move: {command: sh move, require: ufw#firewall}]" >>settle.yaml
        echo 'echo Port 2200 >/etc/ssh/sshd_config.d/port.conf; systemctl daemon-reload; systemctl try-restart ssh.socket; systemctl restart ssh' >move
        settle apply | tr -s ' \n' ' ' | grep 'sshd listens only on port 2200, which the firewall closes'
        mv good.yaml settle.yaml
        settle plan | tr -s ' \n' ' ' | grep 'sshd listens only on port 2200'
        settle apply
      stable: true
    - do: | # a timer's run that moves sshd behind the firewall goes back
        ssh-keygen -q -t ed25519 -N "" -f key; install -D -m 600 key.pub /root/.ssh/authorized_keys2
        printf 'Match LocalPort 2022\nX11Forwarding no\n' >/etc/ssh/sshd_config.d/match.conf # a plain sshd -T then fails
        cp settle.yaml good.yaml; sed -i 's/Port 2222/Port 2200/' settle.yaml
        settle apply --undo auto | tr -s ' \n' ' ' | grep 'which the firewall closes.*check:settle/admin passes again'
        mv good.yaml settle.yaml; ss -Hltn | grep ':2222 '
        echo '- file: [/etc/ssh/sshd_config.d/port.conf: {content: "Port 2200"}]' >bare.yaml # no firewall, and no refresh
        settle apply --undo auto --only file#/etc/ssh/sshd_config.d/port.conf bare.yaml | grep 'passes again'
        settle apply --undo auto --only file#/etc/ssh/sshd_config.d/port.conf bare.yaml | grep 'would repeat'
        settle apply --undo auto bare.yaml | tr -s ' \n' ' ' | grep 'port 2200.*check:settle/port passes again'
        ufw allow from 10.9.0.5 # that does not help the caller
        SSH_CONNECTION='192.0.2.1 5000 192.0.2.2 2222' settle apply --undo auto --again bare.yaml | tr -s ' \n' ' ' | grep 'closes for 192.0.2.1.*passes again'
        SSH_CONNECTION='10.9.0.5 5000 192.0.2.2 2222' settle apply --undo auto --again bare.yaml | tr -s ' \n' ' ' | grep 'sshd has not read'
        settle undo --yes bare.yaml
        ufw delete allow from 10.9.0.5
        useradd -p '*' -s /bin/sh leaver; mkdir /srv/sudoers.d # the rule of a successor stays
        printf '%s\n' '- user: [leaver: {locked: true}]' '- file: [/srv/sudoers.d/next: {content: "next ALL=(ALL) ALL"}]' >>bare.yaml
        settle apply --undo auto --again bare.yaml | tr -s ' \n' ' ' | grep 'check:settle/port passes again.*may have replaced leaver'
        userdel leaver; rm -r /root/.ssh/authorized_keys2 /srv/sudoers.d /etc/ssh/sshd_config.d/match.conf
        systemctl restart ssh # the restored file is newer than the running sshd
      stable: true
    - do: | # so it does with a directory service, unless sshd has not run before
        install -D /dev/null /etc/sssd/sssd.conf
        printf '%s\n' '- file: [/etc/ssh/sshd_config.d/port.conf: {content: "Port 2201", notify: service#ssh}]' '- service: [ssh: {}]' >sssd.yaml
        settle apply --undo auto sssd.yaml | tr -s ' \n' ' ' | grep 'only on port 2201.*check:settle/port passes again'
        systemctl stop ssh.socket ssh
        settle apply --undo auto --again sssd.yaml
        rm /etc/sssd/sssd.conf; settle apply
      stable: true
    - {resources: "  []", do: "rm /etc/ssh/sshd_config.d/port.conf; systemctl stop ssh; settle forget 'file#/etc/ssh/sshd_config.d/port.conf'", stable: true}

- name: two firewalls
  resources: |
    - ufw: [a: {}, b: {enabled: false}]
  conflict: [ufw#a, ufw#b]
