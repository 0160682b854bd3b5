description: one rule of the firewall ufw. A deny comes before the allows that it meets, except before an allow that lies wholly inside it
example: |
  - web: {port: "80,443", protocol: tcp}
  - database: {port: 5432, protocol: tcp, from: 10.0.0.0/24}
  - scanner: {action: deny, from: 203.0.113.7}
vars:
  action: {enum: [allow, deny, reject, limit], default: allow, description: "what happens to a connection; limit allows five in 30 seconds from one address"}
  port: {type: string, pattern: '^\d+(:\d+)?(,\d+(:\d+)?)*$', description: "the destination port, a list such as 80,443, or a range such as 6000:6007; by default every port"}
  protocol: {enum: [any, tcp, udp, ah, esp, gre, igmp, vrrp], default: any, description: the protocol}
  from: {type: string, default: any, pattern: '^(any|[0-9a-fA-F:./]+)$', description: the source address or network}
  to: {type: string, default: any, pattern: '^(any|[0-9a-fA-F:./]+)$', description: the destination address or network}
  direction: {enum: [in, out], default: in, description: the direction of the connection}
  interface: {type: string, pattern: '^[\w.+-]{1,15}$', description: "the network interface; by default every one"}
  comment: {type: string, pattern: "^[^'\\n]*$", description: the comment that ufw status shows}
  force: {type: bool, default: false, compare: false, description: close the port of a running sshd all the same}
check:
  - {that: 'var.port != nil || var.from != "any" || var.to != "any" || var.interface != nil || var.protocol != "any"', message: "the rule would match every packet: give port or from, or set the policy of the ufw resource"}
  - {that: 'var.port == nil || var.protocol in ["tcp", "udp"] || var.protocol == "any" && var.port matches "^\\d+$"', message: "this port needs protocol: tcp or udp"}
program: run.sh
run_as: root
identity: [port, protocol, from, to, direction, interface]
prune: true
after: [package#ufw]
