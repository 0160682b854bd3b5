- name: a unit of its own
  machine: true
  shares: service
  resources: |
    - file:
        - /etc/systemd/system/contract.service:
            content: "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
    - service: [contract: {enable: true}]
  may_run: [service#contract]
  verify: systemctl is-active contract && systemctl is-enabled contract
  drift: systemctl stop contract
  pruned: '! systemctl is-active contract && test -z "$(find /etc/systemd -name contract.service)"'
  then:
    - {do: "sed -i 's/enable: true/enable: false/' settle.yaml", verify: "! systemctl is-enabled contract"}
  waives: {edit: it reads no file of the project, secret: it has no secret property}

- name: a unit keeps the system account that it names, and no person's
  machine: true
  setup: |
    for name in robot person keyed; do
      printf '[Service]\nUser=%s\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' $name >/etc/systemd/system/$name.service
    done
    sed -i '/User=/a Group=crew' /etc/systemd/system/robot.service
  resources: |
    - user: [robot: {system: true}, crew: {system: true}, person: {}, keyed: {system: true, home: /srv/keyed, create_home: true}]
    - service: [robot: {require: [user#robot, user#crew]}, person: {ensure: any, enable: true}, keyed: {ensure: any, enable: true}]
  then:
    - do: "mkdir /srv/keyed/.ssh; echo key >/srv/keyed/.ssh/authorized_keys; sed -i -e '/- user:/d' -e 's/require: .*crew.//' -e '1i prune: true' settle.yaml"
      shows: [service#robot still needs it]
      verify: id robot && getent group crew && ! id crew && ! id person && ! id keyed

- name: a unit that was there
  machine: true
  setup: printf '[Service]\nExecStart=/bin/sleep infinity\n' >/etc/systemd/system/contract.service
  resources: |
    - service: [contract: {}]
  rights: services needs root
  verify: systemctl is-active contract
  pruned: '! systemctl is-active contract && test -e /etc/systemd/system/contract.service'

- name: a unit where systemd does not run
  machine: true
  setup: |
    printf '[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/contract.service
    rmdir /run/systemd/system
  resources: |
    - service: [contract: {ensure: any, enable: true}]
  rights: changing services needs root
  verify: test -L /etc/systemd/system/multi-user.target.wants/contract.service
  drift: rm /etc/systemd/system/multi-user.target.wants/contract.service

- name: one unit twice
  resources: |
    - service:
        - ssh: {}
        - ssh.service: {ensure: stopped}
  conflict: [service#ssh, service#ssh.service]

- name: a unit that was started by hand
  machine: true
  shares: service
  by_hand: |
    printf '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/handmade.service
    systemctl enable --now handmade; systemctl show -p InvocationID handmade >run
  resources: "- service: [handmade: {enable: true}]"
  verify: systemctl show -p InvocationID handmade | cmp - run
