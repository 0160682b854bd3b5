- name: engine
  offline: true
  packages: docker.io nftables apparmor
  # vfs works on each file system.
  resources: |
    - docker: [main: {compose: false, trusted_interfaces: wg0, settings: {storage-driver: vfs}}]
  may_run: ["*"]
  verify: |
    test "$(docker info -f '{{.LoggingDriver}} {{.LiveRestoreEnabled}}')" = "local true"
    nft list table inet docker_ports | grep wg0
    systemctl reset-failed docker # systemd allows the engine three starts in a minute
  drift: nft delete table inet docker_ports
  pruned: test -z "$(nft list tables | grep docker_ports)"
