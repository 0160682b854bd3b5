description: |
  services or ports that a zone of firewalld allows, or sources that belong to a zone; now and in the permanent configuration

  With source, the services and ports are open only to these addresses, through rich rules. A source alone joins the zone, and leaves any other.

  For pruning, a rule has existed before settle managed it only if it was in the permanent configuration.

  If a run has no ssh connection and the journal has no login of an admin, settle refuses to close ssh to any address that can connect. It
  still allows blocking one foreign network of at most /16 (IPv6: /32). To move sshd to another port in such a run, set force on firewalld.
example: |
  - web: {service: [http, https]}
  - app: {port: [8089, 6000-6007, 53/udp]}
  - database: {service: postgresql, source: 10.0.0.0/24}
  - scanner: {source: 203.0.113.7, zone: drop}
vars:
  service: {type: any, pattern: '^[\w][\w.+-]*$', description: "a service of firewall-cmd --get-services, or a list of them"}
  port: {type: any, pattern: '^[1-9]\d{0,4}(-[1-9]\d{0,4})?(/(tcp|udp|sctp|dccp))?$', description: "a port such as 8089, 6000-6007 or 53/udp, or a list of them"}
  protocol: {enum: [tcp, udp, sctp, dccp], default: tcp, description: the protocol of the ports that name none}
  source: {type: any, pattern: '^[0-9a-fA-F]*[:.][0-9a-fA-F:.]*(/\d{1,3})?$', description: "an address or a network, or a list of them. An empty list makes no rule"}
  zone: {type: string, default: public, pattern: '^[\w-]+$', description: "the zone, whichever is the machine's default"}
  force: {type: bool, default: false, compare: false, description: close the port of a running sshd all the same}
check:
  - {that: 'var.service != nil || var.port != nil || var.source != nil', message: "the rule is empty: give service, port or source"}
  - that: 'all(map(flatten([var.port ?? []]), split(split(string(#), "/")[0], "-")), int(#[0]) <= int(#[-1]) && int(#[-1]) <= 65535)'
    message: "a port is a number up to 65535, and a range starts with its lower end"
program: firewalld.sh
get_many: true
undo: true
files: [../shared/firewalld.sh, ../shared/zones.py, ../shared/admission.py, ../shared/reload.py, ../shared/sshd.py, ../shared/system.py, ../shared/many.py, ../shared/sharing.py]
run_as: root
needs:
  programs: firewall-cmd
  paths: '${concat(["/etc/firewalld/zones/" + var.zone + ".xml"], map(flatten([var.service ?? []]), "/etc/firewalld/services/" + string(#) + ".xml"))}'
identity: [zone, service, port, protocol, source]
prune: true
x-settle-access: # internal to settle
  remove: true
  except: {zone: [drop, block], service: [""], port: [""]} # a source that is shut out
  source: source
  while: [firewalld, firewalld_rule]
after:
  - package#firewalld
  - '${var.service != nil ? "package" : ""}' # a package may bring the service
# A port opens before sshd moves to it, and closes after sshd has left it.
before: [service#firewalld, service#ssh, service#sshd, service#ssh.socket, service#sshd.socket]
