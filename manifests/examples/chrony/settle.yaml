# Time from the network, on Debian and RHEL: one manifest of three resources. What
# differs between the two families is data, and each family has a level for it.
name: chrony
vars:
  service: chronyd
  config: /etc/chrony.conf
  pool: 2.pool.ntp.org
hierarchy: ["family:${host.family}"]
overrides:
  family:debian: {service: chrony, config: /etc/chrony/chrony.conf, pool: 2.debian.pool.ntp.org}
resources:
  - package:
      - chrony: {ensure: present, removals: true} # on Debian it takes the place of systemd-timesyncd
  - file:
      - ${var.config}:
          mode: "0644"
          content: |
            pool ${var.pool} iburst
            driftfile /var/lib/chrony/drift
            makestep 1 3
          require: package#chrony
  - service:
      - ${var.service}:
          ensure: running
          enable: true
          subscribe: file#${var.config}
