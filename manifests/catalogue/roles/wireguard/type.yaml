description: |
  a private network in which each host of a group has a WireGuard tunnel to each other one; the name is that of the interface

  Each host makes its private key itself, and shares only the public key. So run "settle gather" and "settle apply" twice
  for a new host: the first round makes the key, and the second gives it to the other hosts. Pruning and undo keep the key.

  The peers are the hosts of the group: the role cannot add a laptop, and an apply restores this list of peers.
  The role opens the port of the tunnels. A service inside the network needs a ufw_rule with this interface.
  The unit is wireguard-NAME.service, and "wg show" lists the tunnels. "settle check" finds a fault when a peer
  has not answered for ten minutes, or its packets do not go into its tunnel.

  The role runs on Debian 12 and 13. It does not support the RHEL family.
example: |
  - wireguard:
      - wg0:
          addresses: {web1: 10.8.0.1, web2: 10.8.0.2}
vars:
  group:
    default: all
    description: the group of the inventory. An instance for another group than all needs a "when" for that group
  addresses:
    type: map
    required: true
    verbatim: true
    description: >-
      the IPv4 address of each host inside the network, by the name of the host.
      The addresses differ only in their last number
  endpoints:
    type: map
    default: {}
    description: >-
      the IP address at which the other hosts reach a host, by its name, as for a host behind NAT;
      by default its fact ipv4
  port: {default: 51820, description: the UDP port of the tunnels. A second network needs another port}
  ensure: {enum: [present], description: "to remove the network, delete it from the manifest and prune"}
check:
  - {that: 'host.family not in ["rhel", "suse"]', message: the role wireguard supports only Debian}
  - that: var.name matches "^[a-z][a-z0-9_-]{0,14}$"
    message: the name of an interface has at most 15 lower-case letters, digits, "_" and "-", such as wg0
  - {that: var.port > 0 and var.port < 65536, message: a port is 1 to 65535}
  - that: inventory.name in (inventory.groups[var.group] ?? [])
    message: "this host is not in the group; correct its name, or add when: '\"GROUP\" in inventory.group_names'"
  - that: 'all(inventory.groups[var.group] ?? [], # in var.addresses)'
    message: a host of the group has no address; give each host one, under the name that "settle plan --list-hosts" shows
  - that: >-
      all(values(var.addresses), string(#) matches
      "^((25[0-5]|(2[0-4]|1[0-9]|[1-9]?)[0-9])[.]){3}(25[0-4]|(2[0-4]|1[0-9]|[1-9])[0-9]|[1-9])$")
    message: write each address like 10.8.0.1, with a last number from 1 to 254
  - that: 'len(uniq(map(values(var.addresses), regexReplace(string(#), "[^.]*$", "")))) <= 1'
    message: the addresses may differ only in their last number
  - {that: len(uniq(values(var.addresses))) == len(var.addresses), message: two hosts have the same address}
  - that: 'all(keys(var.endpoints), # in var.addresses)'
    message: endpoints names a host that has no entry in addresses
  - that: 'all(values(var.endpoints), string(#) matches "^([0-9]+([.][0-9]+){3}|([0-9a-fA-F]*:){2,7}[0-9a-fA-F]*)$")'
    message: an endpoint is an IPv4 or IPv6 address, without a port
facts:
  public_key:
    command: |
      set -e
      if test -e /etc/wireguard/mesh.key; then
        wg pubkey </etc/wireguard/mesh.key
      fi
    provider: shell
    default: ""
    require: exec#key
    share: true
outputs:
  address: {value: "${var.addresses[inventory.name]:-}", require: service#tunnels, description: the address of this host}
  addresses: {value: "${var.addresses}", require: service#tunnels, description: the address of each host}
parallel_checks: true
checks:
  # They ask no other host, whose outage says nothing about this run.
  interface: [wg, show, "${var.name}", listen-port]
  # An interface that exists has its port, so the slower script runs only without an interface.
  port:
    command: |
      wg show ${var.name} listen-port >/dev/null 2>&1 ||
        /usr/local/lib/settle-alert-wireguard port ${var.name} ${var.port}
    provider: shell
    patience: 0
alerts:
  peers:
    command: [&script /usr/local/lib/settle-alert-wireguard, "${var.name}"]
    for: 5m # a peer may reboot
resources:
  - package:
      - wireguard-tools: {recommends: false} # it recommends a kernel
      - iproute2: {}
      - ufw: {} # it brings Python, for tunnels.py
  - exec:
      - key:
          # ln replaces no key, also when two networks start at once.
          command: |
            set -e
            trap 'rm -f new.$$' EXIT
            wg genkey >new.$$
            sync new.$$
            ln new.$$ mesh.key || test -e mesh.key
          provider: shell
          cwd: /etc/wireguard
          umask: "077"
          creates: /etc/wireguard/mesh.key
          undo: skip
          require: package#wireguard-tools
      # The unit remains active when someone removes the interface or its route.
      # Once it is stopped, the service below starts it again.
      - lost-interface:
          command: systemctl stop wireguard-${var.name}
          onlyif: systemctl -q is-active wireguard-${var.name} && test -z "$(ip -4 route show dev ${var.name})"
          provider: shell
          undo: skip
          before: service#tunnels
  - ufw_rule:
      - tunnels: {port: "${var.port}", protocol: udp}
  # These files contain no private key, so no diff or backup does.
  # Their directory keeps them from replacing a wg0.conf of your own.
  - file:
      - directory: {path: /etc/wireguard/mesh, ensure: directory, mode: "0700", require: package#wireguard-tools}
      - interface:
          path: /etc/wireguard/mesh/${var.name}.conf
          mode: "0600"
          content: |
            [Interface]
            Address = ${var.addresses[inventory.name]:-}/24
            # The key comes first, because a new peer gets a handshake at once.
            PostUp = wg set %i private-key /etc/wireguard/mesh.key
            PostUp = wg addconf %i /etc/wireguard/mesh/%i.peers
      - peers:
          path: /etc/wireguard/mesh/${var.name}.peers
          mode: "0600"
          jinja: peers.j2
          with:
            peers: >-
              ${inventory.groups[var.group] | filter(# != inventory.name) | sort()
              | map([#, inventory.hosts[#].facts.public_key, var.endpoints[#] ?? inventory.hosts[#].facts.ipv4])}
      - alert: {path: *script, source: tunnels.py, mode: "0755"}
      - unit: {path: "/etc/systemd/system/wireguard-${var.name}.service", jinja: service.j2, mode: "0644"}
  - service:
      - tunnels:
          unit: wireguard-${var.name}
          enable: true
          steady: 0
          refresh: reload # the tunnels to the other peers remain up
          subscribe: [file#peers, exec#key]
          restart_on: file#interface
          require: package#iproute2
  - exec:
      - restore-peers:
          command: systemctl reload wireguard-${var.name}
          unless: sh as-declared.sh ${var.name}
          undo: skip
          require: [service#tunnels, package#ufw]
