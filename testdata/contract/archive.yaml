- name: unpacked
  setup: mkdir content && echo a >content/a && tar -cf app.tar -C content a
  resources: |
    - archive: [app: {url: "file://@DIR@/app.tar", extract_parent: tree, creates: tree/a}]
  rights: permission denied
  edit: echo b >content/a && tar -cf app.tar -C content a
  verify: grep -x b tree/a
  drift: rm tree/a

- name: one path twice
  resources: |
    - archive:
        - a: {url: "file://@DIR@/a.tar", path: x.tar}
        - b: {url: "file://@DIR@/b.tar", path: x.tar}
  conflict: [archive#a, archive#b]
