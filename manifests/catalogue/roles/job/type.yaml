description: |
  a command that a systemd timer starts on a schedule

  The units are job-NAME.timer and job-NAME.service. "systemctl start job-NAME" runs the command now, and
  "journalctl -u job-NAME" shows its output. A job never runs twice at once, and a start that the machine has
  missed while it was off follows after the boot. A new schedule counts from the apply, and so does not start the job.
  When the command ends, systemd ends what it has left running in the background.
  needrestart, which Ubuntu runs after automatic updates, does not restart a running job.

  A failure fails no apply. "settle check" finds a fault when the last run has failed, or when a run that was due has
  brought no success. While the job is running, that success may come until the following run is due, and at least
  for an hour. A job of root can write why it fails into the file $JOB_REASON_FILE; the fault then has the first line.

  The role runs on Debian 12 and 13. It needs only systemd, but it has not been tested on the RHEL family.
example: |
  - job:
      - clean: {command: apt-get clean, schedule: "Sun 03:30"}
vars:
  command:
    type: any
    required: true
    verbatim: true
    description: |
      text for "/bin/sh -e", or a list of exact words. It is stored in /etc/default/job-NAME, which only root can read

      Every user sees the arguments of a running program, so prefer environment for a secret.
      Of a pipe, sh heeds only the last command. To heed each, write [bash, -eo, pipefail, -c, TEXT].
      Both go on after a failure before &&, so write && only in the last line.
  schedule:
    type: string
    required: true
    pattern: '^[A-Za-z0-9*][A-Za-z0-9 *:,./~_+-]*$'
    description: when the command starts, as OnCalendar of systemd takes it, such as daily, "Mon..Fri 06:00" or "*:0/15"
  user:
    type: string
    default: root
    pattern: '^[A-Za-z_][A-Za-z0-9_.-]*$'
    description: the account that runs the command
  cwd: {default: /, pattern: '^/[^\x00-\x1f\\]*$', description: the working directory}
  environment:
    type: map
    default: {}
    verbatim: true
    description: variables for the command. Only root can read their file
  random_delay:
    type: string
    default: 0s
    pattern: '^[0-9]+(s|m|min|h|d)$'
    description: each start waits for a random time up to this one, such as 30m, so that servers do not start together
  time_limit:
    type: string
    default: infinity
    pattern: '^([1-9][0-9]*(s|m|min|h|d)|infinity)$'
    description: the time after which the command is stopped and counts as failed, such as 2h
  for:
    type: string
    default: 0s
    pattern: '^[0-9]+(s|m|min|h|d)$'
    description: how long the job may fail or be overdue before that is a fault, such as 2h
  ensure: {enum: [present], description: "to remove a job, delete it from the manifest"}
check:
  - that: var.name matches "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
    message: the name becomes part of a unit's name, so use only letters, digits, "_", "." and "-"
  - that: toJSON(var.command) matches '^\\[?"[^"]'
    message: write the command as a string or as a list of words
  - that: not (var.schedule matches "^[0-9*][^ ]*( +[^ ]+){4}$")
    message: this is a schedule of cron; systemd writes "30 2 * * *" as "02:30", and "*/15 * * * *" as "*:0/15"
  - that: 'all(keys(var.environment), # matches "^[A-Za-z_][A-Za-z0-9_]*$")'
    message: the name of a variable has only letters, digits and "_", and does not begin with a digit
  - that: 'all(values(var.environment), toJSON(#) startsWith "\"")'
    message: the value of a variable is text, and no list or map
auto_prune: true # otherwise a renamed job would run twice
after: ["user#${var.user}"]
alerts:
  due:
    command: [/usr/local/lib/settle-alert-job, "${var.name}"]
    for: ${var.for}
resources:
  - file:
      - environment:
          path: /etc/default/job-${var.name}
          jinja: environment.j2
          mode: "0600"
          before: file#service
      - alert: {path: /usr/local/lib/settle-alert-job, source: due.sh, mode: "0755"}
      - start: {path: /usr/local/lib/settle-job-start, source: start.sh, mode: "0755"}
      - needrestart:
          path: /etc/needrestart/conf.d/job-${var.name}.conf
          content: |
            # Managed by settle. A restart after an update would kill the running command, and repeat it.
            $nrconf{override_rc}{qr(^\Qjob-${var.name}.service\E)} = 0;
          mode: "0644"
          parents: true
      - service:
          path: /etc/systemd/system/job-${var.name}.service
          jinja: service.j2
          mode: "0644"
          require: file#start
          before: file#timer
      - timer:
          path: /etc/systemd/system/job-${var.name}.timer
          mode: "0644"
          content: |
            [Unit]
            Description=Schedule of the job ${var.name}

            [Timer]
            OnCalendar=${var.schedule}
            RandomizedDelaySec=${var.random_delay}
            AccuracySec=1s
            Persistent=true

            [Install]
            WantedBy=timers.target
          validate: [sh, -c, 'systemd-analyze calendar "$(sed -n s/^OnCalendar=//p "$0")"', "%s"]
  - service:
      - timer: {unit: "job-${var.name}.timer", enable: true, steady: 0, require: file#service, subscribe: file#timer}
