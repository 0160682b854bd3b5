description: |
  a timer that runs "settle check" every five minutes, and tells a person of faults

  It sends one message when faults have lasted two rounds, a reminder after a day and then each week,
  and one message when they are gone. A pause silences it, but for no longer than max_silence.

  A file system that is over 90 % full is a fault, and at 98 % a second one.
  So is a volume of /etc/fstab that has become read-only, unless its entry has ro, noauto or bind.

  A message has at most 1,000 characters, and faults with the same text share a line.
  The monitor keeps its state in both /run/settle-monitor and /var/lib/settle-monitor,
  so it works while one of them is full, and a reboot repeats no message.

  An apply that changes "to" or "heartbeat" tests both, and fails unless they work.
  "systemctl start settle-monitor-NAME" makes a round now, and "journalctl -u settle-monitor-NAME" shows the messages.
  "settle help alerts" is the guide.

  The role runs on Debian 12 and 13. It does not support the RHEL family.
example: |
  - monitor:
      - main:
          to: ${var.alert_url}   # a secret of the project: see settle help alerts
vars:
  to:
    type: string
    required: true
    secret: true
    description: >-
      the receiver, as a URL of apprise, such as ntfys://ntfy.sh/TOPIC or mailtos://USER:PASSWORD@example.org.
      For a second one, declare a second monitor
  heartbeat:
    type: string
    secret: true
    description: >-
      a URL that is requested after each round that has worked, so that a service notices a dead host or monitor.
      Give each host a URL of its own
  max_silence:
    type: string
    default: 4h
    pattern: '^[0-9]+(s|m|min|h|d)$'
    description: how long a pause or an apply may hold messages back
  ignore:
    type: list
    default: []
    description: the ids of faults to leave out, as settle check prints them. "*" stands for any text, and run:held for each hold
  program:
    type: string
    pattern: '^/.+$'
    description: the settle program. By default it is the program of the last apply over ssh, or else settle in PATH
  arguments: {type: list, default: [], description: "more words for settle check, such as [--state-dir, /srv/state]"}
  ensure: {enum: [present], description: "to remove the monitor, delete it from the manifest and prune"}
check:
  - {that: 'host.family not in ["rhel", "suse"]', message: the role monitor supports only Debian}
  - that: var.name matches "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
    message: the name becomes part of a unit's name, so use only letters, digits, "_", "." and "-"
  - that: trim(var.to) matches "^[a-z0-9]+://[^[:space:]]*$"
    message: >-
      to is one URL of apprise, such as ntfys://ntfy.sh/TOPIC;
      for mail, write mailtos://USER:PASSWORD@DOMAIN; for a second receiver, declare a second monitor
  - that: var.heartbeat == nil || trim(var.heartbeat) matches "^https?://[^[:space:]]+$"
    message: heartbeat is a URL that begins with https:// or http://
parallel_checks: true
checks:
  program:
    # The monitor's script is slow to start, so it runs only to explain a failure. It chooses the program in the same way.
    command: |
      set -e
      program=${var.program ?? ""}
      if test -z "$program"; then
        program=/var/lib/settle-ssh/settle
        test -e $program || program=settle
      fi
      case $("$program" check --help 2>/dev/null) in
      *--declaring*) ;;
      *) /usr/local/sbin/settle-monitor program ${var.name} ;;
      esac
    provider: shell
    undo: false
alerts:
  # Each of these is told by itself, so a data disk that is known to be full does not hide the root file system.
  root_disk: {command: /usr/local/lib/settle-alert-disks root, covers: []}
  other_disks: {command: /usr/local/lib/settle-alert-disks others, covers: []}
  full_root_disk: {command: /usr/local/lib/settle-alert-disks root 98, covers: []}
  full_other_disks: {command: /usr/local/lib/settle-alert-disks others 98, covers: []}
  read_only: {command: /usr/local/lib/settle-alert-disks read-only, covers: []}
  # Only a person can see this one, because the unit is running during its own round.
  round:
    command:
      - sh
      - -c
      - |
        if systemctl -q is-failed "$0"; then
          echo "the last round has failed; see journalctl -u $0"
          exit 1
        fi
      - settle-monitor-${var.name}
resources:
  - package:
      - defaults: {recommends: false}
      - apprise: {}
      - ca-certificates: {keep: true}
  - file:
      - script: {path: /usr/local/sbin/settle-monitor, source: monitor.py, mode: "0755", require: package#apprise}
      - alert: {path: /usr/local/lib/settle-alert-disks, source: disks.py, mode: "0755", require: package#apprise}
      - /etc/settle-monitor: {ensure: directory, mode: "0700"}
      - to: {path: "/etc/settle-monitor/${var.name}.to", content: "${var.to}", mode: "0600"}
      - heartbeat:
          when: var.heartbeat != nil
          path: /etc/settle-monitor/${var.name}.heartbeat
          content: ${var.heartbeat}
          mode: "0600"
      - settings:
          path: /etc/settle-monitor/${var.name}.json
          mode: "0600"
          content: |
            {
              "host": ${toJSON(inventory.name)},
              "program": ${toJSON(var.program ?? "")},
              "arguments": ${toJSON(var.arguments)},
              "ignore": ${toJSON(var.ignore)},
              "max_silence": ${toJSON(var.max_silence)},
              "heartbeat": ${toJSON(var.heartbeat != nil)}
            }
      - needrestart:
          path: /etc/needrestart/conf.d/settle-monitor.conf
          content: |
            # Managed by settle. A restart after an update would kill a round, and could repeat its message.
            $nrconf{override_rc}{qr(^settle-monitor-)} = 0;
          mode: "0644"
          parents: true
      - service:
          path: /etc/systemd/system/settle-monitor-${var.name}.service
          mode: "0644"
          content: |
            [Unit]
            Description=Tell a person of the faults that settle check finds
            Wants=network-online.target
            After=network-online.target
            StartLimitIntervalSec=0

            [Service]
            Type=oneshot
            ExecStart=/usr/local/sbin/settle-monitor round ${var.name}
            TimeoutStartSec=15min
          require: [file#script, file#to, file#heartbeat, file#settings]
      - timer:
          path: /etc/systemd/system/settle-monitor-${var.name}.timer
          mode: "0644"
          content: |
            [Unit]
            Description=Rounds of the monitor ${var.name}

            [Timer]
            # After a boot, the services have five minutes to start.
            # OnActiveSec would restart its count at each daemon-reload.
            OnBootSec=5min
            OnUnitActiveSec=5min
            AccuracySec=5s

            [Install]
            WantedBy=timers.target
  - service:
      - timer:
          unit: settle-monitor-${var.name}.timer
          enable: true
          steady: 0
          require: file#service
          subscribe: file#timer
  - exec:
      - test:
          command: [/usr/local/sbin/settle-monitor, test, "${var.name}"]
          cwd: /
          refreshonly: true
          subscribe: [file#to, file#heartbeat]
          require: [file#script, file#settings]
          undo: skip
