- name: one host
  edition: 3
  offline: true
  packages: wireguard-tools wireguard-go ufw
  resources: |
    - wireguard:
        - case0: {port: 51899, addresses: '${fromJSON("{" + toJSON(inventory.name) + ": \"10.99.0.1\"}")}'}
  may_run: ["*"]
  verify: |
    ip address show case0 | grep 10.99.0.1/24
    wg show case0 private-key | cmp - /etc/wireguard/mesh.key
    test "$(stat -c %a /etc/wireguard/mesh.key) $(wg show case0 listen-port)" = "600 51899"
  undone: test ! -e /sys/class/net/case0 -a -s /etc/wireguard/mesh.key
  pruned: test ! -e /sys/class/net/case0 -a -s /etc/wireguard/mesh.key
