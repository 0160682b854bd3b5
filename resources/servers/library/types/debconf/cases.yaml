- name: answers before their package
  machine: true
  shares: settings
  files:
    asker/DEBIAN/control: |
      Package: asker
      Version: 1
      Architecture: all
      Maintainer: t <t@example.org>
      Description: t
    asker/DEBIAN/templates: |
      Template: asker/title
      Type: string
      Description: t

      Template: asker/password
      Type: password
      Description: t
    asker/DEBIAN/postinst: |
      #!/bin/sh -e
      . /usr/share/debconf/confmodule
      db_get asker/title; printf '%s\n' "$RET" >/etc/asker
      db_get asker/password; printf '%s\n' "$RET" >>/etc/asker
      db_set asker/password ''
  setup: chmod 755 asker/DEBIAN/postinst; dpkg-deb --build asker asker.deb
  resources: |
    - package: [asker: {source: asker.deb}]
    - debconf:
        - asker/title: {value: 'it''s "100%" $HOME \ #1'}
        - asker/password: {password: hunter2-of-debconf}
        - other/wanted: {value: true, kind: boolean}
  may_run: [package#asker]
  rights: root
  secret: hunter2-of-debconf
  waives: {conflict: its name is its identity, edit: it reads no file of the project}
  verify: |
    test "$(head -n 1 /etc/asker)" = 'it'\''s "100%" $HOME \ #1'
    tail -n 1 /etc/asker | grep -q 'of-debconf$'
    debconf-show other | grep -x '\* other/wanted: true'
  drift: echo other other/wanted boolean false | debconf-set-selections
  then:
    - {do: sed -i s/of-debconf/of-debconf-2/ settle.yaml, stable: true}
    - {do: "sed -i 's/value: true/value: maybe/' settle.yaml", refused: the value of a boolean is true or false}
    - {do: "sed -i 's/value: maybe/value: No/' settle.yaml", shows: [value true → No], verify: debconf-show other | grep false, undone: debconf-show other | grep true}
    - resources: |
        - debconf: [asker/title: {value: "two\nlines"}]
      shows: [dpkg-reconfigure -f noninteractive asker]
      verify: dpkg-reconfigure -f noninteractive asker; test "$(sed -n 1p /etc/asker)" = two
    - do: |
        echo "resources: [debconf: [asker/title: {value: 'two\\\\nlines'}]]" >settle.yaml
      refused: as a line break
    - {resources: "- debconf: [asker/password: {value: open}]", refused: give password instead of value}
    - {resources: "- debconf: [other/wanted: {value: false, kind: boolean}]", do: settle apply --prune, stable: true, verify: debconf-show other | grep false}
  kept: [debconf#other/wanted]

- name: an answer that was given by hand
  machine: true
  shares: settings
  resources: |
    - debconf: [other/given: {value: yes, kind: boolean}]
  by_hand: echo other other/given boolean true | debconf-set-selections
