# The devices are those of the host, so the cases mount no disk and switch no swap on. testdata/kernel does.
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
    - {do: "sed -i 's,/srv/one 50%,/srv/tow,' settle.yaml; settle apply && exit 1; test -e /mnt/it*/name; sed -i 's,/srv/tow,/srv/one 50%,' settle.yaml; settle apply", stable: true}
    - do: sed -i 's,/srv/one 50%,/srv/two,; s/size=1m,noexec/size=2m/' settle.yaml
      shows: [source /srv/one 50% → /srv/two]
      undone: test "$(cat /mnt/it*/name /mnt/fast/below | xargs)" = 'one x' && findmnt -no OPTIONS /mnt/fast | grep noexec
      verify: |
        test "$(cat /mnt/it*/name /mnt/fast/below | xargs)" = 'two x'
        findmnt -no OPTIONS /mnt/fast | grep size=2048k | grep -v noexec
    - do: |
        sed -i '/- file/d; s/size=2m/ensure: absent/; s/options: "\(ensure: absent\)"/\1/' settle.yaml
        (cd /mnt/fast; ! settle apply '@DIR@/settle.yaml') && grep /mnt/fast /etc/fstab
      verify: "! findmnt /mnt/fast && ! grep /mnt/fast /etc/fstab"
  pruned: |
    test "$(cat /etc/fstab | xargs)" = '# ours proc /proc proc defaults 0 0'
    test -z "$(ls /mnt/it*)" && test -e /srv/two/name

# A tmpfs with the name of a device stands in for a disk.
- name: mounts that were made by hand
  machine: true
  shares: settings
  by_hand: |
    mkdir -p /srv/hand/cache /srv/disk
    echo 'tmpfs /srv/hand/cache/ tmpfs defaults,mode=0777,noatime,size=1m' >>/etc/fstab
    mount /srv/hand/cache; mount -t tmpfs /dev/disk9 /srv/disk
  resources: |
    - mount:
        - /srv/hand/cache: {source: tmpfs, fstype: tmpfs, options: "noatime,size=1m,mode=0777"}
  verify: findmnt /srv/hand/cache
  then:
    - do: |
        refuses() {
          echo "{resources: [mount: [$1]]}" >wrong.yaml
          settle apply --no-state wrong.yaml >output 2>&1 && exit 1
          tr -s ' \n' ' ' <output | grep "$2"; ! grep dmesg output && ! grep /srv/disk /etc/fstab
        }
        refuses '/srv/disk: {source: /dev/disk9, fstype: ext4}' 'of type tmpfs, not ext4'
        refuses '/srv/disk: {source: /dev/disk9}' 'mount: /srv/disk: .*/dev/disk9'
        refuses '/srv/disk2: {source: tmpfs, fstype: tmpfs, options: sise=1m, mounted: false}' 'would stop the next boot'
        refuses '/srv/disk2: {source: /srv/none, options: bind, mounted: false}' '/srv/none does not exist'
        umount /srv/disk
      stable: true
    - do: |
        says() { echo "{resources: [mount: [$1]]}" >other.yaml; settle plan --no-state other.yaml 2>&1 | tr -s ' \n' ' ' | grep "$2"; }
        says '/srv/disk: {source: /srv/hand, options: "bind, ro"}' 'ignores the option " ro"'
        says '/: {ensure: absent}' 'cannot be unmounted'
        touch /srv/disk/swap; ln -s swap /srv/disk/link; cp /etc/fstab fstab
        printf '%s\n' '/srv/disk/link none swap sw' 'tmpfs /srv/disk tmpfs defaults' >>/etc/fstab
        says '/srv/disk/swap: {fstype: swap, ensure: absent}' 'has this swap space as /srv/disk/link'
        says '/srv/disk: {source: tmpfs, fstype: tmpfs}' 'hides the files'
        echo '//127.0.0.1/a /srv/share cifs noauto,password=by-hand 0 0' >>/etc/fstab
        echo '//127.0.0.1/b /srv/other cifs pass2=x,username=a%pw,password="a,b",noauto 0 0' >>/etc/fstab
        says '/srv/other: {source: //127.0.0.1/b, fstype: cifs, options: noauto, mounted: false}' 'pass2=[*]*,username=a%[*]*,password=[*]*,noauto → noauto'
        says '/srv/share: {source: //127.0.0.1/a, fstype: cifs, options: noauto, mounted: false}' 'noauto,password=[*]* → noauto'
        settle apply --state-dir share other.yaml; settle undo --yes --state-dir share other.yaml >output 2>&1
        grep ' noauto,password=by-hand ' /etc/fstab; if grep by-hand output; then exit 1; fi
        cp fstab /etc/fstab
      stable: true
    - do: sed -i 's/noatime,size=1m,mode=0777/mode=0700/' settle.yaml
      verify: test "$(stat -c %a /srv/hand/cache)" = 700 && ! findmnt -no OPTIONS /srv/hand/cache | grep -e noatime -e size=1024k
    - {do: "mount -o remount,noexec /srv/hand/cache", shows: [it is mounted with noexec]}
    - do: | # a second entry is unmet, and becomes a comment when the entry is rewritten
        sed -i '1i tmpfs /srv/hand/cache tmpfs size=2m' /etc/fstab; settle apply >output && exit 1
        grep 'unmet/mount#/srv/hand/cache .*has 2 entries for it' output; grep -x 'tmpfs /srv/hand/cache tmpfs size=2m' /etc/fstab
        sed -i 's/mode=0700/nodev,&/' settle.yaml
      verify: "grep -x '# tmpfs /srv/hand/cache tmpfs size=2m' /etc/fstab && test $(grep -c '^tmpfs /srv/hand/cache' /etc/fstab) = 1"
    - do: |
        sed -i '/^# tmpfs/d' /etc/fstab
        echo '    - /srv/hand: {source: tmpfs, fstype: tmpfs}' >>settle.yaml
        echo '    - /srv/view: {source: /srv/hand/cache, options: bind}' >>settle.yaml
        settle apply 2>&1 | tr -s ' \n' ' ' | grep 'and the mount at /srv/hand/cache'
      stable: true
      verify: |
        test "$(stat -c %a /srv/hand/cache) $(grep -o '/srv/hand[/a-z]*' /etc/fstab | xargs)" = '700 /srv/hand /srv/hand/cache /srv/hand/cache'
    - do: |
        sed -i 's/options: bind/&, unmounted: true/' settle.yaml
        echo '    - /srv/once: {source: tmpfs, fstype: tmpfs, fstab: false}' >>settle.yaml
      shows: [it is mounted]
      verify: grep /srv/view /etc/fstab && findmnt /srv/once && ! findmnt /srv/view && ! grep /srv/once /etc/fstab
    - resources: "- mount: [/srv/hand/cache: {ensure: absent}, /srv/view: {source: /srv/hand/www, options: bind}]"
      do: mkdir /srv/hand/www; settle apply --prune
      stable: true
      verify: grep ' /srv/hand ' /etc/fstab && ! grep ' /srv/hand/cache' /etc/fstab
    - do: | # the source of a bind mount stays
        echo '{resources: [mount: [/srv/hand: {ensure: absent}]]}' >other.yaml
        settle apply --no-state other.yaml >output 2>&1 && exit 1
        tr -s ' \n' ' ' <output | grep 'because /etc/fstab mounts /srv/hand/www at /srv/view'
        echo '{resources: [mount: [/srv/view: {source: /srv/hand/www, options: bind}], file: [/srv/hand/www: {ensure: absent}]]}' >other.yaml
        settle validate other.yaml >output 2>&1 && exit 1
        grep 'without which mount#/srv/view fails' output
        echo '{resources: [file: [/srv/hand/www: {ensure: absent, force: true}]]}' >other.yaml
        settle plan --no-state other.yaml 2>&1 | tr -s ' \n' ' ' | grep 'mounts /srv/hand/www at /srv/view, so the next boot stops'
        useradd -M -d /srv/hand/www viewer; chown viewer /srv/hand/www
        echo '{resources: [mount: [/srv/view: {source: /srv/hand/www, options: bind}], user: [viewer: {ensure: absent, remove_home: true}]]}' >other.yaml
        settle plan --no-state other.yaml 2>&1 | tr -s ' \n' ' ' | grep 'refusing to remove /srv/hand/www'
        sed -i 's/options: bind/&, ensure: absent/; s,remove_home: true,&\, require: "mount#/srv/view",' other.yaml; settle plan --no-state other.yaml
        userdel viewer; mv /srv/hand/www /srv/hand/gone
        settle plan 2>&1 | tr -s ' \n' ' ' | grep 'emergency mode, because /srv/hand/www does not exist'
        mv /srv/hand/gone /srv/hand/www
      stable: true
  pruned: "! findmnt /srv/once && ! grep -e /srv/hand -e /srv/view /etc/fstab"

- name: a file in the place of a mount
  resources: |
    - mount: [/mnt/a: {source: /srv/a, options: bind}]
    - file: [/mnt/a: {content: x}]
  conflict: [mount#/mnt/a, file#/mnt/a]
