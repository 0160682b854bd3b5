- name: rules that take effect
  offline: true
  shares: offline
  packages: ufw iptables
  setup: ufw --force reset; ufw allow 22; ufw --force enable
  resources: |
    - ufw_rule:
        - web: {port: "443,80", protocol: tcp, comment: '"100%" $web \ é'}
        - office: {port: 80, protocol: tcp, from: 10.1.1.1/32}
        - others: {action: deny, from: 10.9.9.9/8, port: "80:500", protocol: tcp}
        - six: {from: "2001:DB8:0::/48", interface: eth0}
  rights: root
  waives: {edit: it reads no file of the project, secret: a rule is no secret}
  verify: |
    iptables -S ufw-user-input | grep -v -e ' 22 ' -e '^-N' | grep -o -e 10.1.1.1 -e DROP -e 80,443 | xargs | grep -x '10.1.1.1 DROP 80,443'
    ufw status | grep -F '"100%" $web \ é'
    ufw status | grep 2001:db8::/48
  undone: test "$(ufw show added | grep ^ufw)" = 'ufw allow 22'
  drift: ufw delete allow 80,443/tcp
  then:
    - do: ufw delete deny proto tcp from 10.0.0.0/8 to any port 80:500; ufw deny proto tcp from 10.0.0.0/8 to any port 80:500
      shows: [an earlier rule takes its effect away]
    - {do: "sed -i 's/six: {/&action: reject, port: 99, /' settle.yaml", verify: "ufw status | grep REJECT"}
    - {do: "sed -i 's/action: reject/action: deny/' settle.yaml", shows: [action reject → deny], verify: "! ufw status | grep REJECT", undone: ufw status | grep REJECT}
    - {do: "sed -i 's/port: 99/ensure: absent, port: 99999/' settle.yaml", refused: is not within 1 to 65535}
    - {do: "sed -i \"s/ensure: absent, port: 99999/protocol: tcp, port: '$(seq -s, 16)'/\" settle.yaml", refused: at most 15 ports}
    - {do: "sed -i \"s/protocol: tcp, port: '.*'/port: 99/\" settle.yaml", stable: true}
  pruned: test "$(ufw status | grep -c -e ALLOW -e DENY)" = "$(ufw status | grep -c ^22)"

- name: a rule in another spelling
  offline: true
  shares: offline
  packages: ufw iptables
  resources: |
    - ufw_rule: [mail: {port: "25,587", protocol: tcp, from: 10.2.2.2}]
  verify: ufw show added | grep 25,587
  then:
    - {do: "sed -i 's/25,587/587,25/; s,10.2.2.2,&/32,' settle.yaml; settle apply --prune --detailed-exitcode", stable: true}
    - do: | # a stricter rule for the same packets
        echo 'resources: [ufw_rule: [hidden: {port: 80, protocol: tcp}]]' >hidden.yaml
        ufw allow 80/tcp; ufw insert 1 deny WWW
        settle apply --no-state hidden.yaml >out && exit 1; grep 'unmet/ufw_rule#hidden .*it has no effect' out
        ufw delete deny WWW; settle apply --no-state hidden.yaml; ufw delete allow 80/tcp
      stable: true
    - do: | # a list that is not access spares the rule that it has found
        ufw deny 7001
        echo 'resources: [ufw_rule: [mixed: {action: deny, port: [7001, 7002]}]]' >mixed.yaml; settle apply mixed.yaml
        sed -i 's/\[7001, 7002]/7003, ensure: absent/' mixed.yaml; settle apply --prune mixed.yaml
      stable: true
      verify: test "$(ufw show added | grep -o '700.')" = 7001
    - do: | # without prune, only an allowing rule ends, and only while another rule is declared
        rules() { echo "resources: [file: [motd: {path: motd, content: x}], $1]" >ends.yaml; settle apply ends.yaml; }
        ufw allow 7101
        rules 'ufw_rule: [found: {port: 7101}, deny: {port: 7102, action: deny}, out: {port: 7103, direction: out}, web: {port: 7104}]'
        rules 'ufw_rule: [web: {port: 7104}]'
        rules '' | grep unmet/ufw_rule#web
      stable: true
      verify: test "$(ufw show added | grep -o '710.' | sort | xargs)" = '7102 7103 7104'
    - resources: '- ufw_rule: [mail: {port: "25,587", protocol: tcp, from: [10.2.2.2, 10.3.3.3, any]}]'
    - do: | # the narrower rule inherits the record, so the last step removes it
        sed -i 's,10.3.3.3. any,0.0.0.0/0,' settle.yaml; settle apply --prune
        cp settle.yaml saved; sed -i 's/25,587/26/' settle.yaml; settle plan --prune >plan; sed 's/mail:/post:/' -i settle.yaml; settle plan --prune >>plan; mv saved settle.yaml
        grep -F 'ufw_rule#mail (25,587 protocol=tcp from=' plan; grep -E 'ufw_rule#mail +would remove' plan
        ! grep -e '10.3.3.3' -e '25,587 ::/0' /etc/ufw/user.rules /etc/ufw/user6.rules
      stable: true
      verify: test "$(ufw show added | grep -c 25,587)" = 2
  pruned: "! ufw show added | grep 25,587"

- name: rules that were made by hand, and their order
  offline: true
  shares: offline
  packages: ufw iptables
  by_hand: |
    ufw --force reset; ufw allow log WWW; ufw deny 5432/tcp; ufw deny from 10.9.0.2; ufw allow domain
    ufw route allow in on wg0 out on eth0 from 10.8.0.0/24 port 123 proto udp
  resources: |
    - ufw_rule:
        - web: {port: www, protocol: tcp, action: allow}
        - profile: {port: WWW, log: new}
        - dns: {port: [domain]}
        - time: {direction: routed, interface: wg0 to eth0, from: 10.8.0.0/24 port 123, protocol: udp}
        - nobody: {port: 23, from: []}
  verify: test "$(ufw show added | grep -c ^ufw)" = 5
  then:
    - do: settle forget 'ufw_rule#profile' # otherwise it would end, and the new rules need an existing rule to precede
      resources: |
        - ufw_rule:
            - lan: {port: postgresql, from: 10.9.0.0/24}
            - office: {port: 80, protocol: tcp, from: 10.1.0.0/16}
            - web: {port: http, action: limit}
            - multicast: {protocol: igmp}
            - vpn: {direction: routed, interface: any to wg0, log: all}
      verify: |
        order() { grep '^### tuple' /etc/ufw/user.rules | cut -d' ' -f4,6,9 | grep -e "$1" | xargs; }
        test "$(order '5432\|10.9.0.2')" = 'deny any 10.9.0.2 allow 5432 10.9.0.0/24 deny 5432 0.0.0.0/0'
        test "$(order ' 80 \|10.9.0.2')" = 'deny any 10.9.0.2 allow 80 10.1.0.0/16 limit 80 0.0.0.0/0 allow_log 80 0.0.0.0/0'
        ufw show added | grep -x 'ufw route allow out on wg0 log-all'
    - {resources: "- ufw_rule: [db: {port: 5432, protocol: tcp, action: deny}, all: {port: [81, 5432], protocol: tcp}]", refused: "too, with another action"}
    - {resources: "- ufw_rule: [web: {port: Nginx Ful}]", refused: is neither in /etc/services nor a profile}
    - {resources: "- ufw_rule: [web: {port: WWW, ensure: absent}]", verify: "! ufw show added | grep WWW", undone: ufw show added | grep 'allow log WWW'}
    - do: ufw --force reset; ufw allow from 10.2.0.0/16; ufw deny 5432/tcp; ufw show added >order
      resources: "- ufw_rule: [office: {from: 10.2.0.0/16, ensure: absent}]"
      verify: "! ufw show added | grep 10.2.0.0"
      undone: ufw show added | diff order -
    - do: ufw insert 1 allow from 10.2.0.0/16
      resources: "- ufw_rule: [db: {port: 5432, protocol: tcp, action: deny, comment: closed}]"
      verify: ufw show added | sed -n 2p | grep 5432
      undone: ufw show added | diff order -

- name: one rule with two actions
  resources: |
    - ufw_rule: [a: {port: 80}, b: {port: 80, action: deny}]
  conflict: [ufw_rule#a, ufw_rule#b]
