- name: a file after a command
  setup: echo first >source
  resources: |
    - exec: [prepare: {command: touch prepared, creates: prepared}]
    - file: [copy: {path: copy, source: source, require: exec#prepare}]
  may_run: [file#copy]
  shows: ["after exec#prepare"]
  edit: echo second >source
  verify: grep -x second copy

- name: a source that a command rewrites
  setup: echo stale >built
  resources: |
    - exec: [build: {command: "echo fresh >built; touch done", provider: shell, creates: done}]
    - file: [copy: {path: copy, source: built, require: exec#build}]
  may_run: [file#copy]
  verify: grep -x fresh copy

- name: a guard after a file
  resources: |
    - file:
        - switch: {path: switch, content: ""}
        - lamp: {path: lamp, content: "on\n", onlyif: test -e switch, require: file#switch}
        - never: {path: never, content: "", unless: "true"}
  may_run: [file#lamp]
  verify: test -e lamp && test ! -e never

- name: attributes of an archive, and a file in its tree
  setup: mkdir content && echo a >content/a && tar -cf app.tar -C content a
  resources: |
    - archive: [app: {url: "file://@DIR@/app.tar", path: kept.tar, extract_parent: tree}]
    - file:
        - kept: {path: kept.tar, mode: "0600"}
        - extra: {path: tree/extra, content: "extra\n"}
  may_run: [file#kept, file#extra]
  verify: test "$(stat -c %a kept.tar)" = 600 && test -e tree/a && test -e tree/extra

- name: content on the path of an archive
  resources: |
    - archive: [app: {url: "file://@DIR@/app.tar", path: kept.tar}]
    - file: [kept: {path: kept.tar, content: text}]
  conflict: [archive#app, file#kept]

- name: content on the configuration of a provision
  resources: |
    - provision: [server: {helper: "true", directory: server}]
    - file: [config: {path: server/server.conf, content: text}]
  conflict: [provision#server, file#config]
