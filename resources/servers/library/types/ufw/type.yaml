description: the firewall ufw, with its default policies. It is enabled after the declared rules, and only while ssh stays open
example: |
  - firewall: {incoming: deny, outgoing: allow}
vars:
  enabled: {type: bool, default: true, description: "whether it filters, now and at boot"}
  incoming: {enum: [allow, deny, reject], description: the policy for incoming packets that no rule matches}
  outgoing: {enum: [allow, deny, reject], description: the policy for outgoing packets}
  routed: {enum: [allow, deny, reject], description: the policy for forwarded packets}
  logging: {enum: ["off", low, medium, high, full], description: how much it logs}
  force: {type: bool, default: false, compare: false, description: close the port of a running sshd all the same}
  ensure: {enum: [present]}
program: ufw.sh
get_many: true
undo: true
list: true
lockout: true
files: [../shared/ufw.sh, ../shared/firewall.py, ../shared/lockout.py, ../ufw_rule/order.py, ../shared/sshd.py, ../shared/system.py, ../shared/many.py, ../shared/sharing.py]
run_as: root
needs: {programs: ufw}
identity: []
# sshd may move to the port that the rules allow.
after: [package#ufw, ufw_rule, service#ssh, service#sshd, service#ssh.socket, service#sshd.socket]
