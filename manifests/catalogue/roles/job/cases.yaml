- name: a job gets its text unchanged
  machine: true
  setup: install -d -o nobody "/srv/100% job"
  resources: |
    - job:
        - report:
            schedule: "Sun 03:30"
            user: nobody
            cwd: /srv/100% job
            environment: {TEXT: "a \"b\" \\n $c `d` %h 'é'\nnext ", DEBUG: true}
            command: |
              printf '%s\n' "$TEXT" >out
              echo "$(id -un) ${DEBUG} é$(printenv JOB_COMMAND)" >>out
  may_run: [service#job-report.timer]
  files:
    expected: "a \"b\" \\n $c `d` %h 'é'\nnext \nnobody true é\n"
  verify: |
    systemctl is-active job-report.timer
    systemctl start job-report
    diff expected "/srv/100% job/out"
    test "$(stat -c %a /etc/default/job-report)" = 600
    test "$(systemctl cat job-report | grep -c printf)" = 0
  drift: echo "# edited" >>/etc/systemd/system/job-report.timer
  undone: "! systemctl is-active job-report.timer"
  then:
    - resources: |
        - job: [report: {schedule: "*:*:*", cwd: /srv/100% job, command: [touch, "$HOME %h", ";", 7]}]
      verify: |
        cd "/srv/100% job"
        timeout 60 sh -c 'until test -e 7; do sleep 0.1; done'
        ls '$HOME %h' ';'
    - resources: |
        - job: [report: {schedule: "*:*:0/4", command: test ! -e /srv/broken}]
      verify: systemctl start job-report
    - do: |
        touch /srv/broken
        timeout 60 sh -c 'until test -e /var/lib/settle-job/report/exit-code; do sleep 0.1; done'
      faults: [alert:job#report/due]
    - do: rm /srv/broken; systemctl reset-failed; systemctl start job-report
      faults: []
    - resources: |
        - job: [report: {schedule: yearly, command: "true"}]
      verify: systemctl show -p TimersCalendar job-report.timer | grep -F -e -01-01
  pruned: |
    test -z "$(find /etc/systemd/system /etc/default -name 'job-report*')"
    ! systemctl is-active job-report.timer
