- name: lines of a file that was there
  setup: printf '[a]\r\nport=1\r\ndebug\r\n' >app.ini
  resources: |
    - line:
        - port: {path: app.ini, line: port=2, match: ^port=}
        - title: {path: app.ini, line: name=x, section: a}
        - level: {path: app.ini, line: level=3, section: log}
        - keep: {path: app.ini, line: keep=7, section: log}
        - debug: {path: app.ini, line: debug, ensure: absent}
    - file: [app.ini: {path: app.ini, mode: "0604"}]
  shows: ["-port=1", "+[log]"]
  verify: printf '[a]\r\nport=2\r\nname=x\r\n\r\n[log]\r\nlevel=3\r\nkeep=7\r\n' | cmp - app.ini
  drift: sed -i s/port=2/port=9/ app.ini
  pruned: printf '[a]\r\nport=2\r\n' | cmp - app.ini
  then:
    - {do: sed -i s/level=3/level=4/ settle.yaml, shows: [+level=4], verify: grep level=4 app.ini}
  waives: {edit: it reads no file of the project}

- name: lines of a new file in a new directory
  resources: |
    - line:
        - one: {path: conf/new, line: one, create: true}
        - two: {path: conf/new, line: two, create: true}
    - file:
        - conf: {path: conf, ensure: directory}
        - copy: {path: copy, source: conf/new}
  verify: printf 'one\ntwo\n' | cmp - copy
  pruned: test ! -e conf

- name: a sensitive line
  setup: printf 'password=former\n' >credentials; chmod 600 credentials
  resources: |
    - line:
        - password: {path: credentials, line: password=hunter2-of-the-line, match: ^password=, sensitive: true}
        - token: {path: credentials, line: token=hunter2-of-the-line, sensitive: true}
        - user: {path: credentials, line: user=app}
  rights: permission denied
  secret: hunter2-of-the-line
  verify: test "$(wc -l <credentials)" = 3
  pruned: test "$(wc -l <credentials)" = 1

- name: one line twice
  resources: |
    - line:
        - a: {path: x, line: port=1, match: ^port}
        - b: {path: x, line: port=2, match: ^port}
  conflict: [line#a, line#b]

- name: a line that another one removes
  resources: |
    - line:
        - a: {path: x, line: port=1}
        - b: {path: x, match: ^port, ensure: absent}
  conflict: [line#a, line#b]

- name: a line in a declared content
  resources: |
    - file: [x: {path: x, content: text}]
    - line: [a: {path: x, line: more}]
  conflict: [file#x, line#a]

- name: one file under three names
  setup: mkdir etc && echo first >etc/conf && ln -s etc/conf link && ln -s etc dir
  resources: |
    - line:
        - one: {path: link, line: one}
        - two: {path: etc/conf, line: two}
        - three: {path: dir/conf, line: three}
        - four: {path: link, line: four}
    - file: [copy: {path: copy, source: etc/conf}]
  verify: test -L link && printf 'first\none\ntwo\nthree\nfour\n' | cmp - copy
  pruned: test "$(cat link)" = first

- name: a line behind a link, in a declared content
  setup: touch x && ln -s x link
  resources: |
    - file: [x: {path: x, content: text}]
    - line: [a: {path: link, line: more}]
  conflict: [file#x, line#a]

- name: a line that another one removes behind a link
  setup: touch x && ln -s x link
  resources: |
    - line:
        - a: {path: x, line: port=1}
        - b: {path: link, match: ^port, ensure: absent}
  conflict: [line#a, line#b]
- name: a line that was written by hand
  by_hand: printf 'a=1\nport=22\n' >conf
  resources: "- line: [port: {path: conf, line: port=22, match: ^port=}]"
