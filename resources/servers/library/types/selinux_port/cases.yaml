# A real policy takes half a minute to build, so the cases bring a small one. testdata/kernel/selinux.sh tries what needs a kernel with SELinux.
- name: a port for a web server
  offline: true
  shares: selinux
  packages: policycoreutils-python-utils openssh-server
  files: &policy
    policy.cil: |
      (mls true) (sensitivity s0) (sensitivityorder (s0)) (category c0) (categoryorder (c0)) (sensitivitycategory s0 (c0))
      (class process (transition dyntransition)) (classorder (process)) (type var_t) (allow var_t self (process (transition)))
      (user system_u) (role object_r) (userrole system_u object_r) (userlevel system_u (s0)) (userrange system_u ((s0) (s0)))
      (userprefix system_u user) (selinuxuserdefault system_u ((s0) (s0))) (roletype object_r var_t)
      (sid kernel) (sidorder (kernel)) (sidcontext kernel (system_u object_r var_t ((s0) (s0))))
      (type ssh_port_t) (type http_port_t) (typeattribute port_type) (typeattributeset port_type (ssh_port_t http_port_t))
      (roletype object_r port_type) (allow var_t port_type (process (transition)))
      (portcon tcp 22 (system_u object_r ssh_port_t ((s0) (s0)))) (portcon tcp 80 (system_u object_r http_port_t ((s0) (s0))))
  setup: &install |
    printf 'SELINUX=disabled\nSELINUXTYPE=small\n' >/etc/selinux/config
    rm -rf /var/lib/selinux/small /etc/selinux/small; mkdir -p /etc/selinux/small/policy /etc/selinux/small/contexts/files
    semodule -n -i policy.cil; systemctl start ssh
  resources: "- selinux_port: [8080-8089: {setype: http_port_t}]"
  rights: root
  waives: {edit: it reads no file of the project, secret: a port is no secret}
  verify: grep 'tcp 8080 *- *8089 .*:http_port_t' /var/lib/selinux/small/active/ports.local
  drift: sed -i s/http_port_t/ssh_port_t/ /var/lib/selinux/small/active/ports.local
  then:
    - do: |
        sed '/^- /d' settle.yaml >bad.yaml; echo '- selinux_port: [22: {setype: http_port_t}, 8085: {setype: ssh_port_t}, 81: {setype: var_t}]' >>bad.yaml
        settle plan bad.yaml | tr -s ' \n' ' ' | grep 'sshd listens on port 22.*for 8080-8089/tcp overlaps.*no port type "var_t"'
      stable: true
  pruned: "! grep 8080 /var/lib/selinux/small/active/ports.local"

- name: a port that was added by hand, and one of the policy
  offline: true
  shares: selinux
  packages: policycoreutils-python-utils openssh-server
  files: *policy
  setup: *install
  by_hand: semanage port -a -t ssh_port_t -p udp 2222
  resources: "- selinux_port: [2222: {setype: ssh_port_t, protocol: udp}, 80: {setype: http_port_t}]"
  verify: "! grep 'tcp 80 ' /var/lib/selinux/small/active/ports.local"

- name: two types for a port
  resources: "- selinux_port: [a: {port: 81, setype: http_port_t}, b: {port: 81, setype: ssh_port_t}]"
  conflict: [selinux_port#a, selinux_port#b]
