# A real policy takes half a minute to build, so the cases bring a small one. testdata/kernel/selinux.sh tries what needs a kernel with SELinux.
- name: a boolean that leaves its default
  offline: true
  shares: selinux
  packages: policycoreutils-python-utils
  files: &policy
    policy.cil: |
      (mls true) (sensitivity s0) (sensitivityorder (s0)) (category c0) (categoryorder (c0)) (sensitivitycategory s0 (c0))
      (class process (transition dyntransition)) (classorder (process)) (type var_t) (allow var_t self (process (transition)))
      (user system_u) (role object_r) (userrole system_u object_r) (userlevel system_u (s0)) (userrange system_u ((s0) (s0)))
      (userprefix system_u user) (selinuxuserdefault system_u ((s0) (s0))) (roletype object_r var_t)
      (sid kernel) (sidorder (kernel)) (sidcontext kernel (system_u object_r var_t ((s0) (s0))))
      (boolean web_connects false) (boolean web_runs_cgi true)
  setup: &install |
    printf 'SELINUX=disabled\nSELINUXTYPE=small\n' >/etc/selinux/config
    rm -rf /var/lib/selinux/small /etc/selinux/small; mkdir -p /etc/selinux/small/policy /etc/selinux/small/contexts/files
    semodule -n -i policy.cil
  resources: "- selinux_boolean: [web_connects: {value: true}]"
  rights: root
  waives: {conflict: its name is its identity, edit: it reads no file of the project, secret: a boolean is no secret}
  verify: grep -x web_connects=1 /var/lib/selinux/small/active/booleans.local
  undone: "! grep web_ /var/lib/selinux/small/active/booleans.local"
  drift: setsebool -P web_connects off
  then:
    - {do: sed -i s/web_connects/web_conects/ settle.yaml, refused: 'did you mean "web_connects"?'}
    - {do: sed -i s/web_conects/web_connects/ settle.yaml, stable: true}
  pruned: "! grep web_ /var/lib/selinux/small/active/booleans.local"

- name: a boolean that was set by hand, and one with its default
  offline: true
  shares: selinux
  packages: policycoreutils-python-utils
  files: *policy
  setup: *install
  by_hand: setsebool -P web_connects on
  resources: "- selinux_boolean: [web_connects: {value: true}, web_runs_cgi: {value: true}]"
  verify: "! grep web_runs_cgi /var/lib/selinux/small/active/booleans.local"
