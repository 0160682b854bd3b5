# The kernel is that of the host, so the cases block modules that do not exist, and load none. testdata/kernel does.
- name: a blocked module
  machine: true
  shares: settings
  resources: "- kernel_module: [no-such-module: {blocked: true}]"
  rights: root
  waives: {edit: it reads no file of the project, secret: modprobe.d is public}
  verify: grep -x 'install no_such_module /bin/false' /etc/modprobe.d/zz-settle-no_such_module.conf
  undone: test ! -e /etc/modprobe.d/zz-settle-no_such_module.conf
  drift: sed -i /^install/d /etc/modprobe.d/zz-settle-no_such_module.conf
  then:
    - {do: "mkdir -p /etc/modules-load.d; echo no_such_module >/etc/modules-load.d/settle-no_such_module.conf", shows: [a boot loads it]}
    - {do: "echo 'LABEL=UEFI /boot/efi no_such_module umask=0077 0 1' >>/etc/fstab", refused: a boot needs no_such_module to mount /boot/efi}
    - {do: "sed -i /no_such_module/d /etc/fstab", stable: true}
  pruned: "! grep -r no_such_module /etc/modprobe.d /etc/modules-load.d"

- name: a module that was blocked by hand
  machine: true
  shares: settings
  by_hand: mkdir -p /etc/modprobe.d; echo 'install nor-this /bin/true' >/etc/modprobe.d/hardening.conf
  resources: "- kernel_module: [nor_this: {blocked: true}]"
  verify: test ! -e /etc/modprobe.d/zz-settle-nor_this.conf
  then:
    - do: | # unmet: another file loads an absent module
        echo 'resources: [kernel_module: [nor_that: {ensure: absent, unload: true}]]' >other.yaml
        mkdir -p /etc/modules-load.d; echo nor-that >/etc/modules-load.d/hand.conf
        settle apply --no-state other.yaml >output && exit 1
        grep 'unmet/kernel_module#nor_that .*hand.conf loads nor_that at boot' output
        rm /etc/modules-load.d/hand.conf; settle apply --no-state other.yaml
      stable: true

- name: two spellings of a module
  resources: "- kernel_module: [usb-storage: {blocked: true}, usb_storage: {}]"
  conflict: [kernel_module#usb-storage, kernel_module#usb_storage]
