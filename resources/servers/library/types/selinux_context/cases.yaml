# A real policy takes half a minute to build, so the cases bring a small one. testdata/kernel/selinux.sh tries what needs a kernel with SELinux.
- name: a directory above a rule that exists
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
      (type web_t) (type upload_t) (typeattribute file_type) (typeattributeset file_type (var_t web_t upload_t))
      (type disk_t) (typeattribute device_node) (typeattributeset device_node (disk_t)) (allow file_type device_node (process (transition)))
      (roletype object_r file_type) (filecon "/.*" any (system_u object_r var_t ((s0) (s0))))
  setup: &install |
    printf 'SELINUX=disabled\nSELINUXTYPE=small\n' >/etc/selinux/config
    rm -rf /var/lib/selinux/small /etc/selinux/small; mkdir -p /etc/selinux/small/policy /etc/selinux/small/contexts/files
    semodule -n -i policy.cil; semanage fcontext -a -t upload_t '/srv/www/up(/.*)?'
    echo '/var/run /run' >/etc/selinux/small/contexts/files/file_contexts.subs_dist
  resources: '- selinux_context: ["/srv/www(/.*)?": {setype: web_t}]'
  rights: root
  waives: {edit: it reads no file of the project, secret: a label is no secret}
  verify: matchpathcon /srv/www/a /srv/www/up/a | xargs | grep ':web_t.*:upload_t'
  drift: sed -i s/web_t/var_t/ /var/lib/selinux/small/active/file_contexts.local
  then:
    - do: |
        sed '/^- /d' settle.yaml >bad.yaml; echo '- selinux_context: ["/etc(/.*)?": {setype: web_t}, /var/run/a: {setype: web_t}, "/a(": {setype: web_t}, /b: {setype: uplod_t}]' >>bad.yaml
        settle plan bad.yaml | tr -s ' \n' ' ' | grep 'also matches /etc,.*write the target as /run/a.*as a regular expression.*did you mean "upload_t"'
      stable: true
  pruned: matchpathcon /srv/www/a /srv/www/up/a | xargs | grep ':var_t.*:upload_t'

- name: a rule that was added by hand
  offline: true
  shares: selinux
  packages: policycoreutils-python-utils
  files: *policy
  setup: *install
  by_hand: semanage fcontext -a -f d -t web_t /srv/site
  resources: "- selinux_context: [/srv/site: {setype: web_t, kind: directory}]"

- name: two types for a path
  resources: "- selinux_context: [a: {target: /srv, setype: web_t}, b: {target: /srv, setype: var_t}]"
  conflict: [selinux_context#a, selinux_context#b]
