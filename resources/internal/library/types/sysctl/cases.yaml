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
  drift: sysctl -q net.ipv4.tcp_syncookies=2
  then:
    - do: sed -i 's/syncookies = 0/syncookies = 1/' /etc/sysctl.d/99-settle-*
    - do: |
        echo 'net/ipv4/tcp_syncookies=1' >/etc/sysctl.d/99-zz.conf
        /share/settle plan | tr -s ' \n' ' ' | grep '/etc/sysctl.d/99-zz.conf comes later at boot'
        rm /etc/sysctl.d/99-zz.conf
      stable: true
    - do: |
        sed -i 's/value: 25/value: many/' settle.yaml; /share/settle apply && exit 1
        grep '= 25' /etc/sysctl.d/50-own.conf; sed -i 's/value: many/value: 25/' settle.yaml; /share/settle apply
      stable: true
    - {do: "sed -i 's/, optional: true//' settle.yaml", refused: the kernel has no setting net.module.missing}
    - do: "sed -i 's/missing: {value: 1}/missing: {ensure: absent}/' settle.yaml"
      verify: "! grep missing /etc/sysctl.d/99-settle-*"
  pruned: |
    grep -x '# ours' /etc/sysctl.d/50-own.conf
    test -z "$(find /etc/sysctl.d -name '*settle*')"
