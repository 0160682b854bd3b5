- name: unpacked
  setup: mkdir content && echo a >content/a && tar -cf app.tar -C content a
  resources: |
    - archive: [app: {url: "file://@DIR@/app.tar", extract_parent: tree, creates: tree/a}]
  rights: permission denied
  edit: echo b >content/a && tar -cf app.tar -C content a
  verify: grep -x b tree/a
  drift: rm tree/a
  then:
    - do: |
        echo c >content/a && tar -cf next.tar -C content a && sed -i "s/app.tar/next.tar/; s/creates: tree.a/checksum: 'sha256:$(sha256sum <next.tar | cut -c-64)'/" settle.yaml
      verify: grep -x c tree/a
  kept: [archive#app]

- name: with purge and absolute names
  setup: |
    mkdir -p tree/old content && touch tree/old/x content/a && ln -s @DIR@/tree/a content/link
    tar -cPf app.tar --transform 's,^content,,S' content/a content/link
  resources: |
    - archive: [app: {url: "file://@DIR@/app.tar", extract_parent: tree, purge: true}]
  shows: [purge removes old from, 'removed: "@DIR@/tree/old/x"']
  verify: test -f tree/link && test ! -e tree/old
  drift: rm tree/a && touch tree/stray

- name: one path twice
  resources: |
    - archive:
        - a: {url: "file://@DIR@/a.tar", path: x.tar}
        - b: {url: "file://@DIR@/b.tar", path: x.tar}
  conflict: [archive#a, archive#b]

- name: behind a password
  offline: true
  setup: |
    mkdir content && echo a >content/a && tar -cf app.tar -C content a
    systemd-run -q --working-directory=@DIR@ /usr/bin/python3 -m http.server --bind 127.0.0.1 8001
    timeout 60 sh -c 'until ss -ltn | grep -q :8001; do sleep 0.05; done'
  resources: |
    - archive:
        - app: {url: "http://127.0.0.1:8001/app.tar", extract_parent: tree, creates: tree/a, username: ci, password: hunter2-of-the-archive}
  secret: hunter2-of-the-archive
  verify: grep -x a tree/a

- name: unpacked by hand
  setup: mkdir content && echo a >content/a && tar -cf app.tar -C content a
  by_hand: mkdir tree && tar -xf app.tar -C tree
  resources: |
    - archive: [app: {url: "file://@DIR@/app.tar", extract_parent: tree, creates: tree/a}]
