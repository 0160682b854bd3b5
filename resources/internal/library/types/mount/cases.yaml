# The devices are those of the host, so the cases mount no disk and switch no swap on.
- name: a file system, a bind mount and swap
  machine: true
  shares: settings
  setup: |
    mkdir -p '/srv/one 50%' /srv/two; echo one >'/srv/one 50%/name'; echo two >/srv/two/name
    printf '# ours\nproc /proc proc defaults 0 0' >/etc/fstab
  resources: |
    - file: [/mnt/fast/below: {content: x}, /mnt/fast: {ensure: directory, mode: "0750"}]
    - mount:
        - /mnt/fast: {source: tmpfs, fstype: tmpfs, options: "size=1m,noexec"}
        - '/mnt/it''s $a \ b': {source: /srv/one 50%, options: "bind,ro"}
        - /swapfile: {fstype: swap, mounted: false}
  may_run: ["*"]
  rights: root
  waives: {edit: it reads no file of the project, secret: fstab is public}
  verify: |
    grep -x '# ours' /etc/fstab; grep -x '/swapfile none swap defaults 0 0' /etc/fstab
    test "$(stat -c %a /mnt/fast) $(cat /mnt/fast/below) $(findmnt -no FSTYPE /mnt/fast)" = '750 x tmpfs'
    umount /mnt/it*; mount -a; test "$(cat /mnt/it*/name)" = one; ! touch /mnt/it*/name
  drift: umount /mnt/it*
  then:
    - {do: "mount -o remount,exec /mnt/fast", shows: [it is mounted without noexec]}
    - {do: "mount -o remount,ro /mnt/fast", shows: [it is mounted without rw]}
    - {do: "sed -i 's,/srv/one 50%,/srv/tow,' settle.yaml; /share/settle apply && exit 1; test -e /mnt/it*/name; sed -i 's,/srv/tow,/srv/one 50%,' settle.yaml; /share/settle apply", stable: true}
    - do: sed -i 's,/srv/one 50%,/srv/two,; s/size=1m,noexec/size=2m/' settle.yaml
      shows: [source /srv/one 50% → /srv/two]
      verify: |
        test "$(cat /mnt/it*/name /mnt/fast/below | xargs)" = 'two x'
        findmnt -no OPTIONS /mnt/fast | grep size=2048k | grep -v noexec
    - do: |
        sed -i '/- file/d; s/size=2m/ensure: absent/; s/options: "\(ensure: absent\)"/\1/' settle.yaml
        (cd /mnt/fast; ! /share/settle apply '@DIR@/settle.yaml') && grep /mnt/fast /etc/fstab
      verify: "! findmnt /mnt/fast && ! grep /mnt/fast /etc/fstab"
  pruned: |
    test "$(cat /etc/fstab | xargs)" = '# ours proc /proc proc defaults 0 0'
    test -z "$(ls /mnt/it*)" && test -e /srv/two/name

- name: a file in the place of a mount
  resources: |
    - mount: [/mnt/a: {source: /srv/a, options: bind}]
    - file: [/mnt/a: {content: x}]
  conflict: [mount#/mnt/a, file#/mnt/a]
