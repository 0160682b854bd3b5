- name: jobs that cron runs
  packages: cron
  setup: mkdir -m 777 out
  resources: |
    - cron:
        - db.backup: {schedule: "30 2 * * mon-fri", command: backup, environment: {TOKEN: "hunter2-of-the-job"}, sensitive: true}
        - report: {schedule: "@daily", command: report}
        - odd signs.v1:
            schedule: "@reboot"
            user: daemon
            environment: {ONE: 'it''s "50%" $HOME \ #', TWO: " padded", EMPTY: "", NUMBER: 5}
            command: |
              printf '%s|' "$ONE" "$TWO" "$EMPTY" "$NUMBER" 'a\b' "$(id -nu)" >@DIR@/out/percent
        - backslashes: {schedule: "@reboot", command: 'printf %s ''a\\b\%c'' >@DIR@/out/backslashes'}
  rights: only root may
  secret: hunter2-of-the-job
  waives: {edit: it reads no file of the project}
  verify: |
    rm -f /run/crond.reboot out/*; systemctl reset-failed; systemctl restart cron
    timeout 60 sh -c 'until test -s out/percent -a -s out/backslashes; do sleep 0.05; done'
    test "$(cat out/percent)" = 'it'\''s "50%" $HOME \ #| padded||5|a\b|daemon|'
    test "$(cat out/backslashes)" = 'a\\b\%c'
  drift: chmod 666 /etc/cron.d/settle-backslashes
  then:
    - do: sed -i 's/@daily/0 4 * * */' settle.yaml
      shows: ["schedule @daily → 0 4 * * *"]
      verify: grep -xF '0 4 * * * root report' /etc/cron.d/settle-report
    - do: sed -i 's/root report/root other/' /etc/cron.d/settle-report
      shows: [command other → report]
    - do: echo '@hourly root second' >>/etc/cron.d/settle-report
      shows: [was edited]
    - {do: "sed -i 's/0 4 /0 24 /' settle.yaml", refused: the hour in schedule}
    - {do: "sed -i 's/0 24 /0 22-2 /' settle.yaml", refused: the range 22-2 runs backwards}
    - {do: "sed -i 's/0 22-2 /0 4 /; s/user: daemon/user: deamon/' settle.yaml", refused: the user deamon does not exist}
    - resources: |
        - cron: [report: {ensure: absent}]
      verify: test ! -e /etc/cron.d/settle-report
  pruned: test -z "$(find /etc/cron.d -name 'settle-*')"

- name: two names for one file
  resources: |
    - cron:
        - a.b: {schedule: "@daily", command: one}
        - a_b: {schedule: "@daily", command: two}
  conflict: [cron#a.b, cron#a_b]
