# A service and its timer: systemd reads its unit files again before anything is
# restarted, however many of them changed, and only what changed is restarted.
# Meant to be applied again and again, for instance by a line in a crontab:
#   */30 * * * *  settle apply -q /etc/settle/unit.yaml
# work/unit stands in for /etc/systemd/system and unit/systemctl for the real one.
name: example-unit
defaults:
  file: {mode: "0644"}
resources:
  - file:
      - work: {ensure: directory, path: work, mode: "0755"}
      - work/unit: {ensure: directory, path: work/unit, mode: "0755", require: file#work}
  - file:
      - defaults: {require: file#work/unit}
      - /etc/systemd/system/app.service:
          path: work/unit/app.service
          content: |
            [Service]
            Type=oneshot
            ExecStart=/opt/app/bin/app --tidy
      - /etc/systemd/system/app.timer:
          path: work/unit/app.timer
          content: |
            [Timer]
            OnCalendar=hourly

            [Install]
            WantedBy=timers.target
      - /etc/systemd/system/timers.target.wants/app.timer:
          path: work/unit/enabled
          ensure: link
          target: app.timer
  - exec:
      - daemon-reload:
          command: unit/systemctl daemon-reload
          refreshonly: true
          subscribe:
            - file#/etc/systemd/system/app.service
            - file#/etc/systemd/system/app.timer
      - restart-timer:
          command: unit/systemctl restart app.timer
          refreshonly: true
          require: exec#daemon-reload
          subscribe:
            - file#/etc/systemd/system/app.timer
            - file#/etc/systemd/system/timers.target.wants/app.timer
