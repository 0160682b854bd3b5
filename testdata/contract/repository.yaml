- name: with a key in a file
  machine: true
  setup: |
    umask 077; rm -rf /etc/apt/keyrings
    cp /usr/share/keyrings/debian-archive-keyring.gpg vendor.gpg; chmod 644 vendor.gpg
  resources: |
    - repository:
        - vendor: {url: "http://127.0.0.1:9/debian", suites: stable, key: vendor.gpg}
        - other: {provider: dnf, url: "http://127.0.0.1:9/el/$releasever", key: vendor.gpg}
    - package: [dpkg: {}]
  shows: ["+Signed-By: /etc/apt/keyrings/settle-vendor.asc", +gpgcheck=1, "+ key "]
  rights: changing repositories needs root
  edit: cp /usr/share/keyrings/debian-archive-removed-keys.gpg vendor.gpg
  verify: |
    test "$(stat -c %a /etc/apt/keyrings /etc/apt/keyrings/settle-vendor.asc | xargs)" = '755 644'
    grep -x 'Components: main' /etc/apt/sources.list.d/vendor.sources
    grep -xF 'baseurl=http://127.0.0.1:9/el/$releasever' /etc/yum.repos.d/other.repo
  drift: ': >/etc/apt/keyrings/settle-vendor.asc'
  pruned: test -z "$(find /etc -name 'settle-*.asc' -o -name vendor.sources -o -name other.repo)"
  waives: {secret: it refuses a password in its URL, by_hand: it declares the whole text of its own files}
  then:
    - do: sed -i s/stable/testing/ settle.yaml
      shows: ["+Suites: testing"]
      verify: grep testing /etc/apt/sources.list.d/vendor.sources

- name: one repository twice
  resources: |
    - repository:
        - vendor: {url: "http://127.0.0.1:9/a"}
        - again: {repository: vendor, url: "http://127.0.0.1:9/b"}
  conflict: [repository#vendor, repository#again]

- name: a file in its place
  resources: |
    - repository: [vendor: {url: "http://127.0.0.1:9/a"}]
    - file: [/etc/apt/sources.list.d/vendor.sources: {content: ""}]
  conflict: [repository#vendor, file#/etc/apt/sources.list.d/vendor.sources]

- name: lines in the places of Ansible
  machine: true
  setup: printf '# ours\n# deb http://127.0.0.1:9/off stable main\ndeb http://127.0.0.1:9/old  stable main\n' >/etc/apt/sources.list.d/other.list
  resources: |
    - repository:
        - "deb [arch=amd64] http://127.0.0.1:9/new stable main": {ansible: true}
        - "deb http://127.0.0.1:9/named stable main": {ansible: true, file: named}
        - "deb http://127.0.0.1:9/off stable main": {ansible: true}
        - "deb http://127.0.0.1:9/old stable main": {ansible: true, ensure: absent}
  verify: |
    cd /etc/apt/sources.list.d
    grep -xF 'deb [arch=amd64] http://127.0.0.1:9/new stable main' 127_0_0_1_9_new.list
    grep -xF 'deb http://127.0.0.1:9/named stable main' named.list
    printf '# ours\ndeb http://127.0.0.1:9/off stable main\n' | cmp - other.list
  drift: rm /etc/apt/sources.list.d/named.list
  pruned: grep /off /etc/apt/sources.list.d/other.list && test ! -e /etc/apt/sources.list.d/named.list
