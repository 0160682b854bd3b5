- name: rules that take effect
  offline: true
  shares: firewalld
  packages: firewalld openssh-server
  setup: |
    rm -f /etc/firewalld/zones/* /etc/firewalld/services/*; sed -i s/^DefaultZone=.*/DefaultZone=public/ /etc/firewalld/firewalld.conf
    systemctl start dbus ssh; systemctl restart firewalld
    firewall-cmd --permanent --add-port=8005/tcp; firewall-cmd --add-port=8005/tcp --add-port=99/tcp; firewall-cmd --add-service=https
  resources: |
    - firewalld_rule:
        - web: {service: [http, https], port: [8000-8250, 53/udp]}
        - db: {port: 5432, source: [10.1.1.1/8, "2001:DB8:0::/48"]}
  rights: root
  waives: {edit: it reads no file of the project, secret: a rule is no secret}
  verify: |
    dbus-send --system --print-reply --dest=org.fedoraproject.FirewallD1 /org/fedoraproject/FirewallD1 org.fedoraproject.FirewallD1.zone.getZoneSettings2 string:public >running
    grep '"http"' running; grep '"99"' running; grep 'source address="10.0.0.0/8" port port="5432"' running
    grep -c -e '"http"' -e '"53"' -e 2001:db8::/48 /etc/firewalld/zones/public.xml | grep -x 3
  undone: |
    firewall-cmd --list-all | xargs | grep 'services: dhcpv6-client https ssh ports: 8005/tcp 99/tcp protocols'
    grep -c -e '<port' -e http -e '<rule' /etc/firewalld/zones/public.xml | grep -x 1
  drift: firewall-cmd --remove-service=http
  then:
    - do: | # a reload is the only way to a new service, and a rule for other addresses does not keep this login open
        plans() { sed '/^- /,$d' settle.yaml >other.yaml; echo "- firewalld_rule: [$1]" >>other.yaml; settle plan other.yaml | tr -s ' \n' ' ' | grep "$2"; }
        echo '<service><port protocol="tcp" port="7000"/></service>' >/etc/firewalld/services/own.xml
        plans 'a: {service: own}, b: {service: htps}, c: {service: ssh, ensure: absent}' 'would drop 99/tcp in the zone public.*did you mean "https".*would close port 22 of sshd:'
        export SSH_CONNECTION='192.0.2.1 5000 192.0.2.2 22'
        plans 'a: {port: 22, source: 10.0.0.0/8}, b: {service: ssh, ensure: absent}, c: {source: 192.0.2.0/24, zone: drop}' 'rule#b *failed.*of sshd for 192.0.2.1.* 2 failed'
        plans 'a: {port: 22, source: 192.0.2.1}, b: {service: ssh, ensure: absent}' '1 to remove'
        sed -i s/8250/8150/ settle.yaml; settle apply --prune; grep '"8006-8150"' /etc/firewalld/zones/public.xml
      stable: true
    - do: | # without prune, an allowing rule ends, and a source stays in the zone drop
        rules() { echo "resources: [firewalld_rule: [$1]]" >ends.yaml; settle apply ends.yaml; }
        rules 'api: {port: 7100}, scanner: {source: 203.0.113.7, zone: drop}'
        rules 'api: {port: 7100, source: 203.0.113.10}'
        grep 203.0.113.7 /etc/firewalld/zones/drop.xml; test "$(grep -c '"7100"' /etc/firewalld/zones/public.xml)" = 1
        echo 'resources: []' >ends.yaml; settle apply --prune ends.yaml
      stable: true
  pruned: |
    firewall-cmd --list-all | xargs | grep 'services: dhcpv6-client ssh ports: 99/tcp protocols.*rich rules:$'
    ! grep -e http -e '<rule' /etc/firewalld/zones/*.xml

- name: rules that were made by hand, while the daemon is off
  offline: true
  shares: firewalld
  packages: firewalld openssh-server
  by_hand: |
    systemctl stop firewalld
    echo '<zone><service name="ssh"/><port port="8000-9000" protocol="tcp"/><source address="192.0.2.7"/>
      <rule family="ipv4"><source address="10.1.1.1"/><service name="http"/><accept/></rule></zone>' >/etc/firewalld/zones/work.xml
  resources: |
    - firewalld_rule:
        - app: {port: 8080, zone: work}
        - web: {service: http, source: 10.1.1.1/32, zone: work}
  verify: "! systemctl is-active firewalld"
  then:
    - resources: |
        - firewalld_rule:
            - hole: {port: 8500, service: ssh, zone: work, ensure: absent}
            - moved: {source: 192.0.2.7, zone: trusted}
      shows: [leaves the zone work]
      verify: cd /etc/firewalld/zones; grep 8501-9000 work.xml && ! grep -e ssh -e 192.0.2.7 work.xml && grep 192.0.2.7 trusted.xml
      undone: cd /etc/firewalld/zones; grep '"8500"' work.xml && grep 192.0.2.7 work.xml && ! grep 192.0.2.7 trusted.xml

- name: a rule that comes and goes
  resources: "- firewalld_rule: [a: {port: 80}, b: {port: 80, ensure: absent}]"
  conflict: [firewalld_rule#a, firewalld_rule#b]
