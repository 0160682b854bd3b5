description: the SELinux type of a port, which decides what may listen on it. A port that the policy already gives this type needs no change
example: |
  - 8089: {setype: http_port_t}
  - ssh: {port: 2222, setype: ssh_port_t}
vars:
  port: {type: string, default: "${var.name}", description: "a port, or a range such as 6000-6007; by default the name"}
  protocol: {enum: [tcp, udp, sctp, dccp], default: tcp, description: the protocol}
  setype: {type: string, pattern: '^[A-Za-z][\w.-]*$', description: "the type, such as http_port_t"}
  force: {type: bool, default: false, compare: false, description: take ssh_port_t from the port of a running sshd all the same}
check:
  - that: 'var.port matches "^[1-9][0-9]{0,4}(-[1-9][0-9]{0,4})?$" && int(split(var.port, "-")[0]) <= int(split(var.port, "-")[-1]) && int(split(var.port, "-")[-1]) <= 65535'
    message: "port, or else the name, is a number from 1 to 65535, or a range such as 6000-6007"
  - {that: 'var.ensure == "absent" || var.setype != nil', message: "setype is missing: name the type, such as http_port_t"}
program: semanage.sh
undo: true
files: [../shared/semanage.sh, ../shared/store.py, ../shared/sshd.py, ../shared/system.py]
run_as: root
needs: {programs: semanage}
identity: [port, protocol]
prune: true
after: [package] # a package may bring its own part of the policy
before: [service]
