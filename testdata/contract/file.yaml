# The keys of a case are described in cmd/settle/e2e/contract/contract_test.go.
- name: a directory with a file and a link
  resources: |
    - file:
        - enabled: {path: app/enabled, ensure: link, target: site, require: file#site}
        - site: {path: app/site, content: "port=80\n", mode: "0640"}
        - app: {path: app, ensure: directory}
  shows: ["mode 0640", "+port=80"]
  verify: grep -x port=80 app/enabled
  drift: chmod 600 app/site
  pruned: test ! -e app
  then:
    - {do: sed -i s/port=80/port=81/ settle.yaml, shows: ["-***", +port=81], verify: grep -x port=81 app/enabled}

- name: a file that was there
  setup: echo old >motd
  resources: |
    - file:
        - motd: {path: motd, content: "new\n"}
        - issue: {path: issue, content: "new\n"}
  rights: permission denied
  verify: grep -x new motd
  drift: echo other >motd
  pruned: grep -x new motd && test ! -e issue

- name: a copy of a declared file
  resources: |
    - file:
        - copy: {path: copy, source: original}
        - original: {path: original, content: "text\n"}
  verify: grep -x text copy

- name: a tree
  setup: mkdir -p source/sub && echo a >source/sub/a && ln -s sub/a source/link
  resources: |
    - file: [tree: {path: deep/er/tree, source: source, recurse: true, parents: true}]
  edit: echo b >source/sub/b
  verify: diff -r source deep/er/tree
  drift: rm deep/er/tree/sub/a
  pruned: test ! -e deep && test -e source/sub/a

- name: modes in symbols
  setup: mkdir -p site/bin && touch site/page site/bin/run hook && chmod 755 site/bin/run
  resources: |
    - file:
        - site: {path: site, ensure: directory, mode: "u=rwX,g=rX,o=", recurse_mode: true}
        - key: {path: site/key, content: "key\n", mode: go=}
        - hook: {path: hook, mode: u+x}
  shows: ["mode of 3 entries below it", "mode 0644 → 0744"]
  verify: test "$(stat -c %a site/page site/bin/run site/key hook | xargs)" = "640 750 600 744"
  drift: chmod o+r site/page
  pruned: test -e site/page && test -x hook && test ! -e site/key

- name: modes that chmod has set
  resources: |
    - file:
        - site: {path: site, ensure: directory, mode: "g+wX,o=", recurse_mode: true}
        - hook: {path: site/hook, content: "true\n", mode: +x}
  by_hand: mkdir -p site/sub && touch site/sub/page && chmod -R g+wX,o= site && echo true >site/hook && chmod +x site/hook
  verify: test -x site/hook
  drift: chmod g-w site/sub

- name: the mode of a tree with a checkout
  program: git
  setup: |
    git init -q up && touch up/page && git -C up add page && git -C up -c user.name=a -c user.email=a@test commit -qm first
    git clone -q --no-hardlinks @DIR@/up site/code
  resources: |
    - file: [site: {path: site, ensure: directory, mode: "0750", recurse_mode: true}]
    - git: [code: {path: "@DIR@/site/code", url: "@DIR@/up", update: false}]
  may_run: [git#code]
  shows: ["git tracks their execute bit"]
  verify: test -z "$(git -C site/code status --porcelain)"

- name: a sensitive file
  setup: echo password=former >credentials; chmod 600 credentials
  resources: |
    - file: [credentials: {path: credentials, content: "password=hunter2-of-the-file\n", sensitive: true}]
  secret: hunter2-of-the-file
  drift: echo more >>credentials

- name: one path twice
  resources: |
    - file:
        - a: {path: x, content: a}
        - b: {path: x, mode: "0600"}
  conflict: [file#a, file#b]

- name: a purged directory
  setup: mkdir conf.d && echo hunter2-of-a-stray >conf.d/stray
  resources: |
    - file:
        - conf.d: {path: conf.d, ensure: directory, purge: true}
        - site: {path: conf.d/site, content: "port=80\n"}
  shows: ["-stray"]
  verify: test "$(ls -A conf.d)" = site
  drift: touch conf.d/another
  pruned: test -d conf.d && test ! -e conf.d/site

- name: parents that are like their directory
  setup: mkdir -m 755 old
  resources: |
    - file: [deep: {path: old/new/deep, ensure: directory, mode: "0750", same_parents: true}]
  verify: test "$(stat -c %a old old/new old/new/deep | xargs)" = '755 750 750'
  pruned: test ! -e old/new

- name: parents of a file do not get its mode
  resources: |
    - file: [deep: {path: new/deep, content: x, mode: "0600", same_parents: true}]
  verify: test "$(stat -c %a new new/deep | xargs)" = '755 600'
  pruned: test ! -e new
