description: |
  a backup of files and databases with restic, on a timer

  "systemctl start job-backup-NAME" makes a backup now, and the first backup creates the repository. A failed backup fails no
  apply, and is a fault for "settle check". The command restic-NAME is restic with the repository and its password.
  "settle help backups" is the guide.

  An apply that changes the settings tests the paths, the volumes, the database servers, the units under stop and the
  password. If the test fails, the instance is unmet, and each apply and "settle check" repeat the test until it passes.
  A repository that does not exist yet passes. Only the first backup shows that the server may write.

  A backup fails if a dump fails or is empty, if a path has lost all its files, or if restic cannot read a sample of the
  repository back. Only a complete backup removes old snapshots, and only those with its instance name, host name and
  machine id. A path that was always empty is no failure, nor is a file that is deleted during the backup.
  If another server has locked the repository, a backup waits for up to three hours.
  The dumps and the copies of SQLite databases need room under /var/lib/backup-NAME while it runs, uncompressed.
  They leave 1 GiB free, or half of the free space if that is less. One that does not fit makes the backup incomplete.

  If postgres or mysql is unset, a backup dumps every database of that local server, except the copies that a restore has
  put aside. The backup is incomplete if the server refuses the login, or if it has answered before and is down or removed.
  A restore loads a dump if this server has a database of that name, or if you name the database. It loads the database
  "postgres" only if you name it. It skips names with characters other than ASCII letters, digits, "_", "." and "-".
  A cluster of PostgreSQL other than the default is saved whole, as postgres-cluster-VERSION-NAME.sql, which you load yourself.

  restore-NAME lists the snapshots, and the earlier restores with the data that they have saved.
  "restore-NAME ID [PATH|DATABASE...]" shows what it would replace and stop, and acts with --yes.
  It needs room for the restored data beside the present data, which it keeps: files in .settle-restore-TIME
  at the top of their file system, and a database as DATABASE_old_TIME.
  Each path goes back to the place that it had in the snapshot. The restore names a declared path that the snapshot lacks.
  What exclude covers, mount points, repositories and the files of a database server stay where they are. Of /etc, /home
  and /root, it restores only the parts that the command names. It loads neither the files that the commands under dumps produce
  nor the accounts of a database server.
  If a database server has its files outside /var/lib/postgresql and /var/lib/mysql, list them under exclude.
  One thing is not kept: a damaged table of MariaDB that lies in ibdata1, and has no file of its own, is dropped.

  Owners go by name, but ACLs keep their numbers. root replaces a user or group that this machine lacks, and the file
  loses its setuid and setgid bits. The restore refuses if such an owner has an entry of paths or sqlite itself.

  A restore stops the units app-* and job-*, which "settle apply" starts again. It ends no hold. If a migration is held,
  set ref back if the release was at fault. In any case, correct any other held change, and run "settle apply --again".
  Any other process keeps using the previous files that it has open, and a bind mount keeps leading to them.
  The restore names each such process and mount, and prints no command that deletes these files while one exists.
  It reloads no program after it has replaced files below /etc.
  Until a restore has ended, also after a reboot, the file /var/lib/settle-restore/unfinished keeps app-*, job-* and the
  units under stop from starting, and "settle check" finds them down.
  Ctrl-C does not end a restore, and its output is in /run/settle-restore.log.
  After a kill, the same command finishes the work.
  A restore that loads a database, or restores a SQLite file, touches /var/lib/settle-restore/loaded, and the role app then
  migrates again. Until then, "settle check" reports each application that has migrate.

  Pruning and undo leave the repository alone, and also /var/lib/backup-NAME, which has the last working password.
  The role runs on Debian 12 and 13, and does not support the RHEL family.
example: |
  - backup:
      - main:
          repository: /mnt/backup/restic
          password: ${var.backup_password}   # a secret of the project: see settle help backups
          paths: [/etc, /home, /srv]
vars:
  repository:
    type: string
    required: true
    pattern: '^(/|(sftp|rest|s3|b2|azure|gs|swift|rclone):)[^\x00-\x1f]+$'
    description: |
      where restic stores the snapshots, such as s3:https://HOST/BUCKET, sftp:USER@HOST:PATH or an absolute path

      A bucket that keeps previous versions, as B2 does, frees no space without a rule that deletes them.
  on_root_filesystem:
    default: false
    description: >-
      true allows a local repository on the root file system.
      By default the backup fails there, because a volume is probably not mounted
  password:
    type: string
    required: true
    secret: true
    verbatim: true
    description: |
      encrypts the repository. Keep it as a secret of the project, because nothing can be restored without it

      The test or the next backup adds a new password to the repository, with the password that last opened it.
      The apply then prints the command that removes the previous password, because settle removes none.
      A password that was replaced and then removed is not added again, for example after an undo.
  environment:
    type: map
    default: {}
    verbatim: true
    description: variables for restic, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
  paths:
    type: list
    default: []
    verbatim: true
    pattern: '^/[^\x00-\x1f]*$'
    description: |
      the files and directories to save, without wildcards

      A symbolic link inside a directory is saved as a link, so list its target too. Also list each volume that is
      mounted inside a directory, so that the backup fails when the volume is missing.
      Each SQLite database below a path is saved as a consistent copy, in its own place. Unless it is in WAL mode, its
      writers wait while it is copied. A database that stays locked is copied between two writes, and the backup is
      incomplete if that fails for a minute. A database that SQLite cannot open, such as a truncated one, is saved as a
      plain file, with a line in the log. A file whose size is no multiple of 512 bytes does not count as a database.
      The files of any other running database, also in a container's volume, give no sound copy: use a dump.
  may_be_empty:
    type: list
    default: []
    verbatim: true
    description: >-
      the entries of paths that may give no file. Any other path makes the backup incomplete if it has lost
      all its files, if exclude covers them, or if its volume of /etc/fstab is not mounted
  exclude:
    type: list
    default: []
    verbatim: true
    description: |
      patterns of restic for the files to leave out, such as "*.log" or /srv/cache

      A leading / is the root of the machine, and not of a saved path. A pattern with ! saves nothing below a directory
      that is left out: to keep only cache/db, write [cache/*, "!cache/db"].
  postgres:
    type: list
    verbatim: true
    pattern: '^\w[\w.-]*$'
    description: >-
      databases of the local PostgreSQL: by default all, and with [] none. Each is saved as postgres-DATABASE.dump,
      and the accounts as postgres-globals.sql
  mysql:
    type: list
    verbatim: true
    pattern: '^\w[\w.-]*$'
    description: >-
      databases of the local MariaDB: by default all, and with [] none. Each is saved as mysql-DATABASE.sql,
      without the accounts and the history of versioned tables. Tables of MyISAM and Aria are not read at one instant
  sqlite:
    type: list
    default: []
    pattern: '^/[^\x00-\x1f\x27\\*?$\[]+$'
    description: |
      SQLite databases that are outside paths, or whose corruption must fail the backup

      /srv/shop.db is saved as sqlite-srv-shop.db, in place of the file itself. The backup waits up to ten minutes for
      a lock. It is incomplete if such a database is missing or corrupt.
  dumps:
    type: map
    default: {}
    verbatim: true
    description: >-
      further dumps: the name of each file, with a command of bash that runs as root and prints the dump.
      It does not get environment, so write PGPASSWORD=… into it; only root can read the command.
      The backup is incomplete if a database's dump has the same name
  stop:
    type: list
    default: []
    pattern: '^\w[\w@:.-]*$'
    description: >-
      further units that use the data, such as php8.2-fpm or redis-server. A restore stops them with app-* and job-*,
      and starts them again at its end
  schedule:
    default: "02:00"
    description: when the backup starts, as OnCalendar of systemd takes it. Each start waits for up to 30 minutes
  for: {default: 0s, description: "as for job: how long the backup may fail or be overdue before that is a fault"}
  keep_daily:
    default: 7
    description: >-
      the number of days whose last snapshot is kept. All snapshots of the last 24 hours are kept too.
      After that, a backup by hand displaces the earlier snapshot of its day
  keep_weekly: {default: 4, description: the number of weeks whose last snapshot is kept}
  keep_monthly: {default: 12, description: the number of months whose last snapshot is kept}
  append_only:
    default: false
    description: true removes no snapshots, for a repository that this host may only add to
  verify:
    default: true
    description: |
      whether each backup reads a part of the repository back

      A part is about 500 MB, or a thirtieth of a repository above 15 GB. The parts take turns.
  on_success:
    type: string
    verbatim: true
    description: a command of bash that runs after each complete backup, such as a request to a monitor
  ensure: {enum: [present], description: "to end the backups, delete the instance from the manifest and prune"}
check:
  - that: host.family != "rhel" && host.family != "suse"
    message: this role needs Debian, from which it installs restic
  - that: var.name matches "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
    message: the name becomes part of a unit's name, so use only letters, digits, "_", "." and "-"
  - {that: var.password != "", message: "the password is empty; settle secret set --generate makes one"}
  - that: var.postgres == nil || var.mysql == nil || len(var.paths) + len(var.postgres) + len(var.mysql) + len(var.sqlite) + len(var.dumps) > 0
    message: there is nothing to save; give paths, postgres, mysql, sqlite or dumps
  - that: 'none(var.exclude, # matches "^!?(~|[$]HOME)/")'
    message: exclude expands neither ~ nor a variable; write the path, such as /root/.cache
  - {that: 'all(var.may_be_empty, # in var.paths)', message: write each entry of may_be_empty as it stands under paths}
  - that: len(uniq(map(var.sqlite, replace(#, "/", "-")))) == len(var.sqlite)
    message: two entries of sqlite would give dumps of the same name; list each database once
  - that: 'all(keys(var.dumps), # matches "^[A-Za-z0-9][A-Za-z0-9_.-]*$")'
    message: a dump has the name of a file without a directory, such as shop.sql
  # The pattern has three parts: the command, its other options, and the option for a terminal.
  - that: >-
      none(values(var.dumps), string(#) matches (
      "(docker|podman|kubectl) (exec|run) +" +
      "((-i?[uewv]|--(user|env|workdir|volume)) +[^ ]+ +|-[^ ]+ +)*" +
      "(-[diq]*t[^ ]*|--tty) "))
    message: a terminal changes the line ends of a dump, so leave out -t
  - that: 'all(keys(var.environment), # matches "^[A-Za-z_][A-Za-z0-9_]*$")'
    message: the name of a variable has only letters, digits and "_", and does not begin with a digit
  - that: 'all(values(var.environment), toJSON(#) startsWith "\"")'
    message: the value of a variable is text, and no list or map
  - that: var.keep_daily >= 1 && var.keep_weekly >= 0 && var.keep_monthly >= 0
    message: keep_daily is at least 1, and keep_weekly and keep_monthly are at least 0
alerts:
  settings: {command: ["/usr/local/sbin/job-backup-${var.name}", test], cwd: /, apply: true, for: "${var.for}"}
resources:
  - package:
      - defaults: {recommends: false}
      - restic: {}
      - sqlite3: {when: len(var.sqlite) > 0}
      - ca-certificates: {keep: true}
      - openssh-client: {keep: true}
  - package: [python3: {keep: true}] # without recommends, which the manifest may set for it
  # The role of settle 0.11 has not stored the password that opens the repository, and this apply may replace it.
  - exec:
      - remember-password:
          command: >-
            umask 077; . /etc/default/restic-${var.name};
            printf %s "$RESTIC_PASSWORD" >/var/lib/backup-${var.name}/password
          creates: /var/lib/backup-${var.name}/password
          onlyif: test -e /var/lib/backup-${var.name}/repository && test -e /etc/default/restic-${var.name}
          provider: shell
          cwd: /
          undo: skip
          before: file#environment
  - file:
      - needrestart:
          path: /etc/needrestart/conf.d/settle-restore.conf
          content: |
            # Managed by settle. A restart after an update would kill a running restore.
            $nrconf{override_rc}{qr(^settle-restore\.service)} = 0;
          mode: "0644"
          parents: true
      - environment: {path: "/etc/default/restic-${var.name}", jinja: environment.j2, mode: "0600"}
      - restic:
          path: /usr/local/sbin/restic-${var.name}
          mode: "0755"
          content: |
            #!/bin/sh
            . /etc/default/restic-${var.name}
            exec restic "$@"
          require: [package#restic, file#environment]
      - script: {path: "/usr/local/sbin/job-backup-${var.name}", jinja: backup.sh.j2, mode: "0700", require: file#restic}
      - /usr/local/lib/settle-restore: {ensure: directory, mode: "0755"}
      - restore-settings:
          path: /etc/default/restore-${var.name}.json
          mode: "0600"
          content: |
            {
              "name": ${toJSON(var.name)},
              "repository": ${toJSON(var.repository startsWith "/" ? var.repository : "")},
              "paths": ${toJSON(var.paths)},
              "exclude": ${toJSON(var.exclude)},
              "postgres": ${var.postgres == nil ? "null" : toJSON(var.postgres)},
              "mysql": ${var.mysql == nil ? "null" : toJSON(var.mysql)},
              "sqlite": ${toJSON(var.sqlite)},
              "stop": ${toJSON(var.stop)}
            }
      - restore:
          path: /usr/local/sbin/restore-${var.name}
          mode: "0755"
          content: |
            #!/bin/sh
            exec /usr/bin/python3 -BS /usr/local/lib/settle-restore/main.py /etc/default/restore-${var.name}.json "$@"
  - file:
      - defaults: {mode: "0644"}
      - /usr/local/lib/settle-restore/common.py: {source: restore/common.py}
      - /usr/local/lib/settle-restore/copies.py: {source: restore/copies.py}
      - /usr/local/lib/settle-restore/databases.py: {source: restore/databases.py}
      - /usr/local/lib/settle-restore/files.py: {source: restore/files.py}
      - /usr/local/lib/settle-restore/found.py: {source: restore/found.py}
      - /usr/local/lib/settle-restore/main.py: {source: restore/main.py}
      - /usr/local/lib/settle-restore/owners.py: {source: restore/owners.py}
      - /usr/local/lib/settle-restore/plan.py: {source: restore/plan.py}
      - /usr/local/lib/settle-restore/processes.py: {source: restore/processes.py}
      - /usr/local/lib/settle-restore/report.py: {source: restore/report.py}
      - /usr/local/lib/settle-restore/snapshot.py: {source: restore/snapshot.py}
      - /usr/local/lib/settle-restore/steps.py: {source: restore/steps.py}
      - /usr/local/lib/settle-restore/units.py: {source: restore/units.py}
      - /usr/local/lib/settle-restore/volumes.py: {source: restore/volumes.py}
  - job:
      - backup-${var.name}:
          command: [nice, "/usr/local/sbin/job-backup-${var.name}"]
          schedule: ${var.schedule}
          random_delay: 30m
          for: ${var.for}
          time_limit: 23h # a backup that hangs would keep all later ones from starting
          require: file#script
