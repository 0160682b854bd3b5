# Only net.* belongs to the machine: the other settings are those of the host's kernel.
- name: settings of the network
  offline: true
  shares: offline
  setup: |
    echo 'net.ipv4.tcp_syncookies = 1' >/etc/sysctl.d/10-earlier.conf
    printf '# ours\nnet.ipv4.tcp_fin_timeout=20\n' >/etc/sysctl.d/50-own.conf
  resources: |
    - sysctl:
        - net.ipv4.tcp_syncookies: {value: false}
        - net.ipv4.ip_local_port_range: {value: 20000 60000}
        - net/ipv4/tcp_fin_timeout: {value: 25, file: /etc/sysctl.d/50-own.conf}
        - net.module.missing: {value: 1, optional: true}
  shows: [the kernel has 1, value 20 → 25]
  rights: root
  waives: {conflict: its name is its identity, edit: it reads no file of the project, secret: a setting is no secret}
  verify: |
    test "$(sysctl -n net.ipv4.tcp_syncookies net.ipv4.tcp_fin_timeout net.ipv4.ip_local_port_range | xargs)" = '0 25 20000 60000'
    sysctl -q net.ipv4.tcp_fin_timeout=60
    /lib/systemd/systemd-sysctl /etc/sysctl.d/50-own.conf /etc/sysctl.d/99-settle-*
    test "$(sysctl -n net.ipv4.tcp_fin_timeout)" = 25
  undone: |
    test "$(sysctl -n net.ipv4.tcp_syncookies net.ipv4.tcp_fin_timeout | xargs)" = '1 60'
    grep -x 'net.ipv4.tcp_fin_timeout = 20' /etc/sysctl.d/50-own.conf; test -z "$(find /etc/sysctl.d -name '*settle*')"
  drift: sysctl -q net.ipv4.tcp_syncookies=2
  then:
    - do: sed -i 's/syncookies = 0/syncookies = 1/' /etc/sysctl.d/99-settle-*
    - do: |
        echo 'net/ipv4/tcp_syncookies=1' >/etc/sysctl.d/99-zz.conf
        settle plan | tr -s ' \n' ' ' | grep '/etc/sysctl.d/99-zz.conf comes later at boot'
        rm /etc/sysctl.d/99-zz.conf
      stable: true
    - do: |
        sed -i 's/value: 25/value: many/' settle.yaml; settle apply && exit 1
        grep '= 25' /etc/sysctl.d/50-own.conf; sed -i 's/value: many/value: 25/' settle.yaml; settle apply
      stable: true
    - {do: "sed -i 's/, optional: true//' settle.yaml", refused: the kernel has no setting net.module.missing}
    - do: "sed -i 's/missing: {value: 1}/missing: {ensure: absent}/' settle.yaml"
      verify: "! grep missing /etc/sysctl.d/99-settle-*"
  pruned: |
    grep -x '# ours' /etc/sysctl.d/50-own.conf
    test -z "$(find /etc/sysctl.d -name '*settle*')"

- name: settings that were made by hand, patterns, and what a boot undoes
  offline: true
  shares: offline
  by_hand: |
    printf 'net/ipv4/tcp_fastopen=1027\nnet.ipv4.ip_local_reserved_ports = 8080-8081\n' >/etc/sysctl.d/60-hand.conf
    sysctl -qp /etc/sysctl.d/60-hand.conf
  resources: |
    - sysctl:
        - net.ipv4.tcp_fastopen: {value: "0x403", file: /etc/sysctl.d/60-hand.conf}
        - net.ipv4.ip_local_reserved_ports: {value: "8081,8080", file: /etc/sysctl.d/60-hand.conf}
  verify: grep -x net/ipv4/tcp_fastopen=1027 /etc/sysctl.d/60-hand.conf
  then:
    - resources: |
        - sysctl:
            - net.ipv4.conf.default.arp_ignore: {value: 2}
            - net.ipv4.conf.*.arp_ignore: {value: 1}
            - net.ipv4.route.flush: {value: 1}
            - net.ipv4.tcp_wmem: {value: 8192}
      verify: |
        cd /proc/sys/net/ipv4/conf; test "$(cat all/arp_ignore lo/arp_ignore default/arp_ignore | xargs)" = '1 1 2'
        grep '^# .* the kernel shows 8192 [0-9]' /etc/sysctl.d/99-settle-net.ipv4.tcp_wmem.conf
    - do: |
        echo '{resources: [sysctl: [net.ipv4.conf.*.accept_redirects: {value: 0}, net.ipv4.ip_forward: {value: 0}]]}' >other.yaml
        sysctl -q net.ipv4.ip_forward=1; settle apply --no-state other.yaml
        rm /etc/sysctl.d/99-settle-*redirects.conf /etc/sysctl.d/99-settle-*forward.conf
        echo net.ipv4.tcp_keepalive_time=600 >>/etc/sysctl.conf; ln -sf ../sysctl.conf /etc/sysctl.d/99-sysctl.conf
        echo 'resources: [sysctl: [net.ipv4.tcp_keepalive_time: {value: 300, file: /etc/sysctl.d/99-sysctl.conf}]]' >other.yaml
        settle apply --no-state --strict other.yaml
      stable: true
    - {do: sysctl -q net.ipv4.conf.lo.arp_ignore=0, shows: [the kernel has 0 for net.ipv4.conf.lo.arp_ignore], undone: "grep -x 0 /proc/sys/net/ipv4/conf/lo/arp_ignore"}
    - do: |
        says() { echo "{resources: [sysctl: [$1]]}" >other.yaml; settle plan --no-state other.yaml 2>&1 | tr -s ' \n' ' ' | grep "$2"; }
        says 'net.ipv4.tcp_sack: {value: 1, file: /etc/sysctl.d/60-tuning}' 'end its name with .conf'
        echo net.ipv4.ip_forward=1 >/etc/sysctl.d/99-zz.conf
        says 'net.ipv4.conf.lo.forwarding: {value: 0}' 'an effect of net.ipv4.ip_forward'
        rm /etc/sysctl.d/99-zz.conf
        mkdir -p /etc/ufw; mount -t tmpfs tmpfs /etc/ufw; mount -t tmpfs tmpfs /etc/default
        echo IPT_SYSCTL=/etc/ufw/sysctl.conf >/etc/default/ufw; echo ENABLED=yes >/etc/ufw/ufw.conf
        echo net/ipv4/conf/all/log_martians=0 >/etc/ufw/sysctl.conf
        says 'net.ipv4.conf.all.log_martians: {value: 1}' 'declare file: /etc/ufw/sysctl.conf'
        umount /etc/ufw /etc/default
      stable: true
  pruned: test -z "$(find /etc/sysctl.d -name '*settle*')" && rm /etc/sysctl.d/60-hand.conf
