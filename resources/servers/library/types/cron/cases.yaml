- name: jobs that cron runs
  packages: cron
  shares: cron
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
    rm -f /run/crond.reboot /run/cron.reboot out/*; systemctl reset-failed; systemctl restart cron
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
      undone: grep other /etc/cron.d/settle-report
    - do: | # without cron, the job is unmet
        mv /usr/sbin/cron /usr/bin/crontab .; settle plan >plan && code=0 || code=$?
        mv cron /usr/sbin; mv crontab /usr/bin
        test "$code" = 1; grep 'unmet/cron#report .*cron is not installed' plan
      stable: true
    - do: | # and while its service is stopped or disabled
        systemctl stop cron; settle plan >plan && exit 1
        grep 'unmet/cron#report .*cron is not running' plan
        # An image build has no systemd.
        unshare --mount sh -ec 'mount -t tmpfs none /run/systemd; settle plan'
        systemctl reset-failed; systemctl start cron; systemctl disable cron; settle plan >plan && exit 1
        grep 'unmet/cron#report .*cron is disabled' plan
        systemctl enable cron
      stable: true
    - do: echo '@hourly root second' >>/etc/cron.d/settle-report
      shows: [was edited]
    - {do: "sed -i 's/0 4 /0 24 /' settle.yaml", refused: the hour in schedule}
    - {do: "sed -i 's/0 24 /0 22-2 /' settle.yaml", refused: the range 22-2 runs backwards}
    - {do: "sed -i 's/0 22-2 /0 4 /; s/user: daemon/user: deamon/' settle.yaml", refused: the user deamon does not exist}
    - {do: "sed -i 's/user: deamon/user: 1/' settle.yaml", refused: "write user: daemon"}
    - do: "sed -i 's/user: 1/user: daemon/; s/NUMBER: 5/NUMBER: a=6/' settle.yaml"
      shows: [a=6]
    - resources: |
        - cron: [report: {schedule: "@daily", command: report}]
        - user: [sweeper: {}]
        - file: ["@DIR@/sweep": {content: x}, "@DIR@/log": {content: x}]
        - cron: ["Müll: a/b [1]": {schedule: "@daily", user: sweeper, command: "sh '@DIR@/sweep' >> @DIR@/log"}]
      verify: test -f /etc/cron.d/settle-M_ll__a_b__1_
    - do: sed -i '/- user:/d; /- file:/d' settle.yaml; settle apply --prune
      stable: true
      verify: id sweeper; test -f sweep; test ! -e log
    - resources: |
        - cron: [report: {ensure: absent}]
      verify: test ! -e /etc/cron.d/settle-report
  pruned: test -z "$(find /etc/cron.d -name 'settle-*')"

- name: a file of settle 0.3
  packages: cron
  shares: cron
  resources: |
    - cron: [old.job: {schedule: "@daily", command: date +%F, environment: {Z: 'a "b" \ =', A: "", N: 5, B: true}}]
  by_hand: |
    mkdir -p /etc/cron.d; umask 077
    cat >/etc/cron.d/settle-old_job <<'END'
    # Written by settle, which undoes changes to this file.
    Z=a "b" \ =
    A=""
    N=5
    B=true
    @daily root date +\%F
    END

- name: two names for one file
  resources: |
    - cron:
        - a.b: {schedule: "@daily", command: one}
        - a_b: {schedule: "@daily", command: two}
  conflict: [cron#a.b, cron#a_b]

- name: jobs in the places of Ansible
  packages: cron
  shares: cron
  setup: |
    printf 'MAILTO=ops\n@hourly by-hand\n#Ansible: backup\n0 1 * * * old\n' | crontab -u daemon -
  resources: |
    - cron:
        - backup: {schedule: "30 2 * * *", user: daemon, command: 'date +\%F', ansible: true}
        - daily report: {schedule: "@daily", user: daemon, command: report, ansible: true}
        - sweep: {schedule: "@weekly", command: sweep, ansible: true, file: tidy}
  verify: |
    printf 'MAILTO=ops\n@hourly by-hand\n#Ansible: backup\n30 2 * * * date +\\%%F\n#Ansible: daily report\n@daily report\n' >wanted
    crontab -u daemon -l | cmp - wanted
    printf '#Ansible: sweep\n@weekly root sweep\n' | cmp - /etc/cron.d/tidy
  undone: crontab -u daemon -l | tail -n 1 | grep -xF '0 1 * * * old'
  drift: crontab -u daemon -l | sed s/@daily/@yearly/ | crontab -u daemon -
  pruned: |
    test ! -e /etc/cron.d/tidy
    test "$(crontab -u daemon -l | grep -c -e report -e by-hand)" = 1
    crontab -u daemon -r
