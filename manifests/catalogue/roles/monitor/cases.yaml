- name: a monitor finds a timer that is stopped
  machine: true
  resources: |
    - monitor: [case: {to: "syslog://"}]
  may_run: ["*"]
  verify: |
    systemctl is-active settle-monitor-case.timer
    systemctl start settle-monitor-case
    test "$(stat -c %a /etc/settle-monitor/case.to)" = 600
  then:
    - do: systemctl stop settle-monitor-case.timer
      faults: [service#settle-monitor-case.timer]
    - do: systemctl start settle-monitor-case.timer
      faults: []
  pruned: |
    test -z "$(find /etc/systemd/system /etc/settle-monitor -name '*monitor-case*' -o -name 'case.*')"
