description: |
  the firewall firewalld, with its default zone. It starts after the declared rules, and only while ssh stays open

  A refresh reloads it, as after a change of a file in /etc/firewalld. That drops the rules that are not permanent, and a note names them.
example: |
  - firewall: {default_zone: public}
vars:
  enabled: {type: bool, default: true, description: "whether it runs, now and at boot"}
  default_zone: {type: string, pattern: '^[\w-]+$', description: the zone of the packets whose source and interface have no other zone}
  force: {type: bool, default: false, compare: false, description: close the port of a running sshd all the same}
  ensure: {enum: [present]}
program: firewalld.sh
get_many: true
undo: true
lockout: true
refresh: true
files: [../shared/firewalld.sh, ../shared/zones.py, ../firewalld_rule/parts.py, ../firewalld_rule/planned.py, ../shared/admission.py, ../shared/reload.py, ../shared/sshd.py, ../shared/system.py, ../shared/many.py, ../shared/sharing.py]
run_as: root
needs: {programs: firewall-cmd, paths: '${var.default_zone == nil ? "" : "/etc/firewalld/zones/" + var.default_zone + ".xml"}'}
identity: []
# sshd may move to the port that the rules allow.
after: [package#firewalld, firewalld_rule, service#ssh, service#sshd, service#ssh.socket, service#sshd.socket]
