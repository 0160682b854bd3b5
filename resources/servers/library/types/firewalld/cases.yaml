# Besides a refresh, only a new file of a service or zone, or rules that the kernel has lost, cause a reload. Such a reload is refused if it would
# drop a rule. While the daemon is off, a rule changes only the permanent configuration.
- name: a firewall that keeps ssh open
  offline: true
  shares: firewalld
  packages: firewalld openssh-server
  setup: |
    systemctl start dbus ssh; systemctl disable --now firewalld
    rm -f /etc/firewalld/zones/*
    sed -i '/^NftablesTableOwner=/s/yes/no/' /etc/firewalld/firewalld.conf # a flush spares a table that has an owner
  resources: |
    - firewalld: [firewall: {default_zone: block}]
    - firewalld_rule: [ssh: {service: ssh, zone: block}]
  rights: root
  waives: {edit: it reads no file of the project, secret: a zone is no secret, pruned: the last step shows that it stays}
  verify: systemctl is-active firewalld && systemctl is-enabled firewalld && grep -x DefaultZone=block /etc/firewalld/firewalld.conf
  undone: "! systemctl is-active firewalld && ! systemctl is-enabled firewalld && grep -x DefaultZone=public /etc/firewalld/firewalld.conf && ! grep ssh /etc/firewalld/zones/block.xml"
  drift: systemctl disable firewalld
  then:
    - {do: "sed -i 's/default_zone: block/default_zone: drop/' settle.yaml", refused: "this would close port 22 of sshd: declare a firewalld_rule that allows it in the zone drop"}
    - do: |
        sed -i s/drop/block/ settle.yaml; firewall-cmd --add-port=81/tcp
        /usr/bin/python3 -c 'import nftables; exit(nftables.Nftables().cmd("flush ruleset")[0])'
      refused: the kernel does not have its rules, and a reload would drop 81/tcp in the zone block
    - {do: firewall-cmd --permanent --add-port=81/tcp, shows: [the kernel does not have its rules]}
    - {resources: "  []", do: settle forget firewalld_rule#ssh; settle apply --prune, stable: true}

- name: a firewall that was started by hand
  offline: true
  shares: firewalld
  packages: firewalld openssh-server
  by_hand: systemctl start dbus ssh; systemctl enable --now firewalld; firewall-cmd --set-default-zone=public
  resources: "- firewalld: [firewall: {default_zone: public}]"
  verify: systemctl is-active firewalld
  then:
    - do: | # a port whose rule is not permanent goes back
        firewall-cmd --add-port=2200/tcp
        echo '- file: [/etc/ssh/sshd_config.d/port.conf: {content: "Port 2200"}]' >bare.yaml
        settle apply --undo auto bare.yaml | tr -s ' \n' ' ' | grep 'closes after a reload or a boot.*check:settle/port passes again'
        firewall-cmd --remove-port=2200/tcp
      stable: true
    - do: | # so does one that is open only in a zone without an interface, or only to others than the caller
        ip link add uplink type veth peer name far; ip address add 192.0.2.2/24 dev uplink; ip link set uplink up
        firewall-cmd --zone=work --add-interface=uplink; firewall-cmd --add-port=2200/tcp
        settle apply --undo auto --again bare.yaml | tr -s ' \n' ' ' | grep 'closes: .* in the zone work.*check:settle/port passes again'
        firewall-cmd --zone=trusted --add-source=10.9.0.5
        sed '1i resources:' bare.yaml >timer.yaml
        settle apply timer.yaml | tr -s ' \n' ' ' | grep 'closes for 0.0.0.0/0: .*passes again'
        SSH_CONNECTION='192.0.2.1 5000 192.0.2.2 22' settle apply --undo auto --again bare.yaml | tr -s ' \n' ' ' | grep 'closes for 192.0.2.1: .*passes again'
        firewall-cmd --zone=work --remove-interface=uplink; ip link delete uplink; firewall-cmd --reload
      stable: true
    - do: | # a rule can leave the file of a zone, unless it is that of ssh
        printf '%s\n' '- file: [/etc/firewalld/zones/public.xml: {source: zone.xml, notify: firewalld#f}]' '- firewalld: [f: {}]' >zone.yaml
        firewall-cmd --add-service=http; firewall-cmd --permanent --add-service=http
        echo '<zone/>' >zone.xml
        settle apply --no-state zone.yaml | tr -s ' \n' ' ' | grep 'would close port 22 of sshd with the reload'
        cp /usr/lib/firewalld/zones/public.xml zone.xml
        settle apply --no-state zone.yaml | tr -s ' \n' ' ' | grep 'has dropped .*http in the zone public'
        firewall-cmd --list-services | grep -vw http
        sed -i 's/"ssh"/"shh"/' zone.xml
        settle apply --undo auto zone.yaml | tr -s ' \n' ' ' | grep 'there is no service "shh".*check:settle/port passes again'
      stable: true
    - {resources: "- firewalld: [firewall: {enabled: false}]", verify: "! systemctl is-active firewalld && ! systemctl is-enabled firewalld"}
    - {resources: "- firewalld: [firewall: {default_zone: drop}]", refused: this would close port 22 of sshd}

- name: two firewalls
  resources: "- firewalld: [a: {}, b: {enabled: false}]"
  conflict: [firewalld#a, firewalld#b]
