- name: packages in one transaction
  machine: true
  shares: package
  setup: |
    mkdir -p repo d/DEBIAN
    build() { # name, more fields
      printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: t <t@example.org>\nDescription: t\n%b' $1 "$2" >d/DEBIAN/control
      dpkg-deb -Znone --root-owner-group --build d repo
    }
    build one 'Depends: shared\n'; build two ''; build shared ''; build agent 'Depends: two\n'
    (cd repo; dpkg-scanpackages . >Packages)
    rm -rf /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/* /var/lib/apt/lists/*
    echo 'deb [trusted=yes] file:@DIR@/repo ./' >/etc/apt/sources.list
    dpkg-query -s dpkg | sed '/Depends: /d' >status; cp status /var/lib/dpkg/status
    apt-get -q update
  resources: |
    - package:
        - one: {}
        - two: {}
        # Without the edge, either transaction may install two when the run has several jobs.
        - agent: {source: repo/agent_1_all.deb, require: package#two}
  may_run: [package#agent]
  shows: [+ shared 1, one transaction with package#two]
  rights: changing packages needs root
  verify: test "$(dpkg-query -W -f='${db:Status-Abbrev}' one two agent)" = 'ii ii ii '
  drift: dpkg --purge one
  pruned: test "$(dpkg-query -W -f='${Package} ')" = 'dpkg shared '
  then:
    - {do: "sed -i 's/one: {}/one: {hold: true}/' settle.yaml", verify: apt-mark showhold | grep -x one}
    - {do: "sed -i 's/hold: true/hold: false/' settle.yaml", verify: test -z "$(apt-mark showhold)"}
  waives:
    edit: a saved plan binds the name and the version in a package file, not the file
    secret: it has no secret property

- name: two states of one package
  resources: |
    - package:
        - nginx: {}
        - web: {package: nginx, ensure: absent}
  conflict: [package#nginx, package#web]

- name: a package that was installed by hand
  machine: true
  shares: package
  files:
    d/DEBIAN/control: "Package: handmade\nVersion: 1\nArchitecture: all\nMaintainer: t <t@example.org>\nDescription: t\n"
  by_hand: dpkg-deb -Znone --root-owner-group --build d handmade.deb; dpkg -i handmade.deb
  resources: "- package: [handmade: {}]"
