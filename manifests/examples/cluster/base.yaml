# What every host has.
resources:
  - package:
      - ufw: {recommends: false}
  - ufw_rule:
      - ssh: {port: "${var.ssh_port}", protocol: tcp, require: package#ufw}
  - ufw:
      - firewall: {incoming: deny}
  - file:
      # The packaged timer reads the name of the host here.
      - /etc/default/settle: {content: "SETTLE_AS=${inventory.name}\n", mode: "0644"}
