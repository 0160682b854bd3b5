# Manifests that .ci/promises applies through a change, with the last release and with this tree.
# A step without a manifest keeps the previous manifest.
# The keys are those of sequence and step in cmd/settle/e2e/contract/release_test.go.

- name: removal
  setup: echo 'port = 1' >foreign.conf
  steps:
    - manifest: |
        prune: true
        resources:
          - file:
              - dir: {path: app, ensure: directory, mode: "0750"}
              - old: {path: app/old.conf, content: "old\n", mode: "0640", notify: exec#reload}
              - edited: {path: app/edited.conf, content: "edited\n"}
              - renamed: {path: app/stays.conf, content: "stays\n"}
              - moved: {path: app/here.conf, content: "moved\n", notify: exec#reload}
              - current: {path: current, content: "a file\n"}
          - line: [debug: {path: foreign.conf, line: debug = 1, notify: exec#reload}]
          - block: [hosts: {path: foreign.conf, content: "a\nb\n"}]
          - exec: [reload: {command: ls app >>reloads, provider: shell, refreshonly: true}]
    - before: echo mine >>app/edited.conf
      manifest: |
        prune: true
        resources:
          - file:
              - dir: {path: app, ensure: directory, mode: "0750"}
              - stays: {path: app/stays.conf, content: "stays\n"}
              - moved: {path: app/there.conf, content: "moved\n", notify: exec#reload}
              - link: {path: current, ensure: link, target: app}
          - exec: [reload: {command: ls app >>reloads, provider: shell, refreshonly: true}]
    - {}

- name: removal-with-flag
  steps:
    - manifest: |
        resources:
          - file: [one: {path: one, content: "1"}, two: {path: two, content: "2", tags: [web]}, kept: {path: kept, content: "3", keep: true}]
    - manifest: |
        resources:
          - file: [two: {path: two, content: "22", tags: [web]}]
    - flags: --prune --tags=web
    - {flags: --prune, saved: true, release: save}

- name: built-from-removed
  setup: mkdir keys
  steps:
    - manifest: |
        prune: true
        resources:
          - file:
              - ann: {path: keys/ann.pub, content: "ann\n"}
              - bob: {path: keys/bob.pub, content: "bob\n"}
          - exec: [assemble: {command: cat keys/*.pub >allowed, unless: cat keys/*.pub | cmp -s - allowed, provider: shell}]
    - manifest: |
        prune: true
        resources:
          - file:
              - ann: {path: keys/ann.pub, content: "ann\n"}
          - exec: [assemble: {command: cat keys/*.pub >allowed, unless: cat keys/*.pub | cmp -s - allowed, provider: shell}]
    - {}

- name: purge
  setup: mkdir -p conf/cache; echo stray >conf/stray.conf; ln -s ../reloads conf/link
  steps:
    - manifest: |
        resources:
          - file:
              - dir: {path: conf, ensure: directory, purge: true, notify: exec#reload}
              - one: {path: conf/one.conf, content: "one\n", notify: exec#reload}
              - two: {path: conf/two.conf, content: "two\n", notify: exec#reload}
          - exec: [reload: {command: ls conf >>reloads, provider: shell, refreshonly: true}]
    - manifest: |
        resources:
          - file:
              - dir: {path: conf, ensure: directory, purge: true, force: true, notify: exec#reload}
              - one: {path: conf/one.conf, content: "one\n", notify: exec#reload}
          - exec: [reload: {command: ls conf >>reloads, provider: shell, refreshonly: true}]
    - {before: echo stray >conf/stray.conf, saved: true, release: save}

- name: purge-before-check
  setup: mkdir enabled; echo default_server >enabled/default
  steps:
    - manifest: |
        resources:
          - file:
              - enabled: {path: enabled, ensure: directory, purge: true}
              - shop: {path: enabled/shop, content: "default_server\n"}
          - exec: [configtest: {command: 'test "$(cat enabled/*)" = default_server', provider: shell, unchanged: true}]
    - {}

- name: template
  files:
    site.j2: |
      {% for backend in backends %}
      server {{ backend }}:{{ port }};
      {% endfor %}
      tls = {{ tls }}, workers = {{ port // 1000 }}, names = {{ backends | join(',') | upper }}
    time.j2: "{{ until }}\n"
    date.j2: "{{ dates | to_nice_yaml }}"
    merged.j2: "{% for key in merged %}{{ key }} {% endfor %}\n"
    computed.j2: "DEBUG = {{ debug }}, {{ debug | to_json }}\n"
  steps:
    - release: step # the upgrade comes after this step, and has to rewrite nothing
      manifest: |
        vars:
          port: 8080
          backends: [app1, app2]
          tls: no
          until: 2027-03-01T10:00:00Z
          dates: {since: 2024-03-05}
          base: &base {a: 1}
          merged: {b: 2, <<: *base}
        resources:
          - file:
              - site: {path: site.conf, jinja: site.j2, mode: "0640", notify: exec#reload}
              - time: {path: time.conf, jinja: time.j2, notify: exec#reload}
              - date: {path: date.conf, jinja: date.j2, notify: exec#reload}
              - merged: {path: merged.conf, jinja: merged.j2, notify: exec#reload}
              - computed: {path: computed.conf, jinja: computed.j2, with: {debug: '${var.port > 0 ? "no" : "yes"}'}, notify: exec#reload}
              - plain: {path: plain.conf, content: "port = ${var.port}, until ${var.until}\n"}
          - exec: [reload: {command: echo >>reloads, provider: shell, refreshonly: true}]
    - {}
    - flags: --var=port=9090

- name: failure
  steps:
    - manifest: |
        prune: true
        resources:
          - file:
              - conf: {path: app.conf, content: "one\n"}
              - old: {path: old.conf, content: "old\n"}
    - before: touch broken
      manifest: |
        prune: true
        resources:
          - file: [conf: {path: app.conf, content: "two\n"}]
          - exec:
              - optional: {command: "false", ignore_failure: true}
              - reload: {command: test ! -e broken && echo >>reloads, provider: shell, refreshonly: true, subscribe: file#conf}
              - announce: {command: touch announced, creates: announced, require: exec#reload}
              - other: {command: echo >>others, provider: shell}
    - flags: --fail-fast
    - before: rm broken

- name: fact
  setup: echo 1 >wanted; mkdir conf; echo stray >conf/stray
  steps:
    - manifest: |
        prune: true
        facts: {release: {file: VERSION, require: exec#unpack}}
        resources:
          - exec: [unpack: {command: cp wanted VERSION, unless: cmp -s wanted VERSION}]
          - file:
              - dir: {path: conf, ensure: directory, purge: true}
              - conf: {path: "conf/app-${host.release}", content: "release ${host.release}\n"}
    - {before: echo 2 >wanted, saved: true, release: save}
    - before: rm wanted
