- name: creates and a refresh
  resources: |
    - exec:
        - make: {command: touch made, creates: made}
        - count: {command: "echo x >>count", provider: shell, refreshonly: true, subscribe: exec#make}
  verify: test -e made && test -s count
  drift: rm made

- name: a sensitive command
  resources: |
    - exec: [login: {command: "echo hunter2-of-the-command | tee token", provider: shell, creates: token, sensitive: true, logoutput: true}]
  secret: hunter2-of-the-command

- name: another user
  machine: true
  resources: |
    - exec: [note: {command: touch /tmp/note, creates: /tmp/note, user: daemon}]
  rights: only root may
  verify: test "$(stat -c %U /tmp/note)" = daemon
