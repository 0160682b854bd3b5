- name: unpacked
  setup: mkdir content && echo a >content/a && tar -cf app.tar -C content a
  resources: |
    - archive: [app: {url: "file://@DIR@/app.tar", extract_parent: tree, creates: tree/a}]
  rights: permission denied
  edit: echo b >content/a && tar -cf app.tar -C content a
  verify: grep -x b tree/a
  drift: rm tree/a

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
