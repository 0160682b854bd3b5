description: |
  a rule of the firewall ufw, or one for each item of its lists

  The order in the manifest does not count. Of two rules that can match one packet, the rule that lies wholly inside the other comes first.
  Otherwise the stricter comes first: deny, reject, limit, allow. Between limit and allow, the rule for fewer clients comes first.

  If a run has no ssh connection and the journal has no login of an admin, settle refuses to close ssh to any address that can connect. It
  still allows blocking one foreign network of at most /16 (IPv6: /32). To move sshd to another port in such a run, set force on ufw.
example: |
  - ssh: {port: OpenSSH, action: limit}
  - web: {port: [http, https], protocol: tcp}
  - database: {port: 5432, protocol: tcp, from: [10.0.0.0/24, 10.8.0.2]}
  - scanner: {action: deny, from: 203.0.113.7}
  - vpn: {direction: routed, interface: wg0 to eth0}
vars:
  action: {enum: [allow, deny, reject, limit], default: allow, description: "what happens to a connection; limit allows five in 30 seconds from one address"}
  port:
    type: any
    pattern: '^(\d+(:\d+)?(,\d+(:\d+)?)*|\d*[A-Za-z][\w .+-]*)$'
    description: |
      the destination port, such as 22, "80,443" or "6000:6007", a name of /etc/services such as ssh, an application profile such as OpenSSH,
      or a list of these; by default every port

      A name brings its protocol. The rule of a profile also serves for a declared port that matches the same packets. To replace
      the profile by a rule of its own, give that rule a comment.
  protocol: {enum: [any, tcp, udp, ah, esp, gre, igmp, vrrp], default: any, description: the protocol}
  from:
    type: any
    default: any
    pattern: '^(any|[0-9a-fA-F:./]+)( port \d+(:\d+)?(,\d+(:\d+)?)*)?$'
    description: |
      the source address or network, or a list of them

      A source port follows its address, as in "any port 53". An empty list makes no rule.
  to: {type: string, default: any, pattern: '^(any|[0-9a-fA-F:./]+)$', description: the destination address or network}
  direction: {enum: [in, out, routed], default: in, description: "the direction of the connection; routed is for forwarded packets, as in ufw route"}
  interface:
    type: string
    pattern: '^[\w.+-]{1,15}( to [\w.+-]{1,15})?$'
    description: |
      the network interface; by default every one

      A routed rule names the interface on which packets arrive, and may add the one on which they leave: "wg0 to eth0", or "any to eth0".
  log: {enum: ["off", new, all], description: "which packets of the rule are logged: none, the first of each connection, or all"}
  comment: {type: string, pattern: "^[^'\\n]*$", description: the comment that ufw status shows}
  force: {type: bool, default: false, compare: false, description: close the port of a running sshd all the same}
check:
  - {that: 'var.port != nil && !("any" in flatten([var.port])) || !("any" in flatten([var.from])) || var.to != "any" || var.interface != nil || var.protocol != "any"', message: "the rule would match every packet: give port or from, or set the policy of the ufw resource"}
  - {that: 'var.port == nil || var.protocol in ["tcp", "udp"] || var.protocol == "any" && none(flatten([var.port]), string(#) matches "[,:]")', message: "this port needs protocol: tcp or udp"}
  - {that: 'var.interface == nil || var.direction == "routed" || !(var.interface contains " ")', message: "two interfaces need direction: routed"}
  # An absent rule is right on a machine without ufw, whatever its ports.
  - that: >-
      all(map(filter(flatten(map(flatten([var.port ?? []]), split(string(#), ","))), # matches "^[0-9]+(:[0-9]+)?$"), split(#, ":")),
      float(#[0]) >= 1 && float(#[0]) <= float(#[-1]) && float(#[-1]) <= 65535) || var.ensure == "absent"
    message: &ports a port is a number from 1 to 65535, and a range starts with its lower end
  - that: >-
      all(map(filter(flatten(map(flatten([var.from]), split(split(string(#), " port ")[-1], ","))), # matches "^[0-9]+(:[0-9]+)?$"), split(#, ":")),
      float(#[0]) >= 1 && float(#[0]) <= float(#[-1]) && float(#[-1]) <= 65535) || var.ensure == "absent"
    message: *ports
program: ufw.sh
get_many: true
undo: true
list: true
files: [../shared/ufw.sh, ../shared/firewall.py, ../shared/lockout.py, ../shared/sshd.py, ../shared/system.py, ../shared/many.py, ../shared/sharing.py]
run_as: root
needs: {programs: ufw}
identity: [port, protocol, from, to, direction, interface]
prune: true
x-settle-access: # internal to settle
  remove: true
  only: {action: [allow, limit], direction: [in, routed]}
  source: from
  while: [ufw, ufw_rule]
after:
  - package#ufw
  - '${any(flatten([var.port ?? 0]), string(#) matches "[A-Za-z]") ? "package" : ""}' # a package brings the profile
