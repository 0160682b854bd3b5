# A load balancer, two application servers and a database, on Debian or Ubuntu. It changes the hosts and
# their firewalls, so put your own hosts into hosts.yaml, and check the port of ssh, before you apply it:
#
#   export SETTLE_VAR_database_password=…
#   settle gather    # writes their addresses into hosts.facts.yaml: commit it
#   settle apply
#
# Timers need the password too: put it into an encrypted file (settle help secrets).
name: cluster
prune: true
hosts:
  file: hosts.yaml
  order: [db, web, balancers] # the balancer learns of a server when that server is ready
  batch: [1, 25%]             # one server migrates before the others start the new code
vars:
  port: {type: int, default: 8080, description: on which the application listens}
  ssh_port: 22
  database_password: {type: string, secret: true, required: true}
include:
  - base.yaml
  - {file: database.yaml, when: '"db" in inventory.group_names'}
  - {file: application.yaml, when: '"web" in inventory.group_names'}
  - {file: balancer.yaml, when: '"balancers" in inventory.group_names'}
