- name: a group
  offline: true
  packages: wireguard-tools wireguard-go ufw
  as: one
  files:
    hosts.yaml: "groups: {mesh: [one, two], other: [three]}"
    hosts.facts.yaml: |
      contract:
        two: {ipv4: 127.0.0.2, wireguard#case0/public_key: aq8EkmzS9KurHmNbpOycb9jcRNcodyMqin3M+NumMzI=}
  resources: |
    - wireguard:
        - case0: {group: mesh, port: 51899, addresses: {one: 10.99.0.1, two: 10.99.0.2}, when: '"mesh" in inventory.group_names'}
  may_run: ["*"]
  verify: |
    ip address show case0 | grep 10.99.0.1/24
    wg show case0 allowed-ips | grep 10.99.0.2/32
    wg show case0 private-key | cmp - /etc/wireguard/mesh.key
    test "$(stat -c %a /etc/wireguard/mesh.key) $(wg show case0 listen-port)" = "600 51899"
  drift: wg set case0 peer aq8EkmzS9KurHmNbpOycb9jcRNcodyMqin3M+NumMzI= remove
  undone: test ! -e /sys/class/net/case0 -a -s /etc/wireguard/mesh.key
  pruned: test ! -e /sys/class/net/case0 -a -s /etc/wireguard/mesh.key
