# SELinux is off in these machines, so the cases see what a boot would read. testdata/kernel/selinux.sh tries the mode of a kernel.
- name: SELinux is switched on
  offline: true
  shares: selinux
  setup: |
    mkdir -p /etc/selinux/some/policy; echo policy >/etc/selinux/some/policy/policy.33
    printf '# SELINUX=enforcing\nSELINUX=Disabled\nSELINUXTYPE=some\n' >/etc/selinux/config
  resources: "- selinux: [permissive: {}]"
  shows: [mode disabled → permissive, SELinux is off until a reboot]
  rights: root
  waives: {edit: it reads no file of the project, secret: a mode is no secret, pruned: the last step shows that it stays}
  verify: grep -x SELINUX=permissive /etc/selinux/config && test -e /.autorelabel
  undone: grep -x SELINUX=disabled /etc/selinux/config && test ! -e /.autorelabel
  drift: rm /.autorelabel
  then:
    - do: | # files without labels must not meet a boot that enforces
        sed -i s/permissive/enforcing/ settle.yaml /etc/selinux/config
        settle apply | tr -s ' \n' ' ' | grep 'has to be permissive.*warning.*the apply after that makes it enforcing'
      stable: true
    - do: | # unmet: the boot overrides the mode, or has not started SELinux
        plan_with() { unshare --mount sh -ec 'mount --bind cmdline /proc/cmdline; mount --bind /dev/null /proc/filesystems; settle plan' >plan; }
        echo quiet >cmdline; plan_with; grep 'has not started SELinux' plan
        echo quiet selinux=0 >cmdline; plan_with && exit 1
        grep 'unmet/selinux#enforcing .*command line has selinux=0' plan
        echo quiet >cmdline; touch -d 2001-01-01 /etc/selinux/config; plan_with && exit 1
        grep 'unmet/selinux#enforcing .*has not started SELinux' plan
        touch /etc/selinux/config
      stable: true
    - {do: rm -r /etc/selinux/some, refused: SELinux has no policy in /etc/selinux/some}
    - {resources: "  []", do: settle apply --prune, stable: true}

- name: SELinux was switched off by hand
  offline: true
  shares: selinux
  by_hand: mkdir -p /etc/selinux; echo SELINUX=disabled >/etc/selinux/config
  resources: "- selinux: [disabled: {}]"

- name: two modes
  resources: "- selinux: [enforcing: {}, permissive: {}]"
  conflict: [selinux#enforcing, selinux#permissive]
