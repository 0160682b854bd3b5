- name: creates and a refresh
  resources: |
    - exec:
        - make: {command: touch made, creates: made}
        - count: {command: "echo x >>count", provider: shell, refreshonly: true, subscribe: exec#make}
  verify: test -e made && test -s count
  drift: rm made
  then:
    - {do: sed -i s/made/other/g settle.yaml, verify: test -e other}
  waives:
    conflict: it declares no object
    pruned: settle does not know what a command creates
    edit: a changed input stops a saved plan at the command, and not before the run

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

- name: a path that was made by hand
  by_hand: touch made
  resources: |
    - exec:
        - make: {command: touch made, creates: made}
        - count: {command: touch count, refreshonly: true, subscribe: exec#make}
  verify: test ! -e count
