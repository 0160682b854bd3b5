description: |
  a job of cron, in a file of its own in /etc/cron.d

  The file is /etc/cron.d/settle-NAME, with `_` for each character but ASCII letters, digits and `-`. Only root can read it.
  Without `ansible`, crontabs are left alone. Pruning keeps the user of a job, and the absolute paths in its command.

  A job is identified by its name alone. Before you change user or file of a job with ansible: true, or drop ansible, apply the job once
  with ensure: absent. Otherwise the previous copy stays, without a note.

  The job is unmet if, at the end of the run, cron is not installed, or its systemd service is stopped or disabled.
example: |
  - backup: {schedule: "30 2 * * *", command: "/usr/local/bin/backup >/var/log/backup-$(date +%F).log"}
vars:
  command:
    type: string
    pattern: '^\s*\S.*\n?$'
    description: one line for /bin/sh, written as in a shell. settle escapes % for cron
  schedule:
    type: string
    description: minute, hour, day, month and day of the week, or @hourly, @daily, @weekly, @monthly, @yearly or @reboot
  user:
    default: root
    pattern: '^[^\s:]+$'
    description: the name of the user who runs the command
  environment:
    default: {}
    description: variables of the job, such as MAILTO and PATH
  ansible:
    type: bool
    compare: false
    description: |
      keep the job where Ansible's module cron does: below the line "#Ansible: NAME" in the crontab of the user

      The command is written as it is, so escape % yourself. Before you drop this property, or change user or file, apply the job once with ensure: absent.
  file:
    type: string
    compare: false
    description: |
      with ansible: a file in place of the crontab, by its name in /etc/cron.d or its absolute path

      A purge of its directory needs a file resource with keep for it.
check:
  - that: var.name matches '^[\\pL\\pN_]' and len(var.name) <= 240
    message: the name of a job becomes that of a file, so start it with a letter, a digit or "_", and use at most 240 characters
  - that: var.ensure == "absent" or (var.command ?? "") != "" and (var.schedule ?? "") != ""
    message: a job needs command and schedule
  - that: (var.schedule ?? "@daily") matches '^(@(reboot|hourly|daily|midnight|weekly|monthly|yearly|annually)|[^@ ]+( +[^ ]+){4})$'
    message: schedule is five fields such as "30 2 * * mon-fri", or a word such as @daily
  - that: >-
      (var.schedule ?? "@") startsWith "@" or all(split(filter(split(var.schedule + " * * * * *", " "), {# != ""})[0], ","),
      {lower(#) matches '^([*]|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-9][0-9]?)?$'})
    message: the minute in schedule is 0 to 59, a range or *
  - that: >-
      (var.schedule ?? "@") startsWith "@" or all(split(filter(split(var.schedule + " * * * * *", " "), {# != ""})[1], ","),
      {lower(#) matches '^([*]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]?)?$'})
    message: the hour in schedule is 0 to 23, a range or *
  - that: >-
      (var.schedule ?? "@") startsWith "@" or all(split(filter(split(var.schedule + " * * * * *", " "), {# != ""})[2], ","),
      {lower(#) matches '^([*]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]?)?$'})
    message: the day in schedule is 1 to 31, a range or *
  - that: >-
      (var.schedule ?? "@") startsWith "@" or all(split(filter(split(var.schedule + " * * * * *", " "), {# != ""})[3], ","),
      {lower(#) matches '^([*]|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?)(/[1-9][0-9]?)?$'})
    message: the month in schedule is 1 to 12, jan to dec, a range or *
  - that: >-
      (var.schedule ?? "@") startsWith "@" or all(split(filter(split(var.schedule + " * * * * *", " "), {# != ""})[4], ","),
      {lower(#) matches '^([*]|([0-7]|sun|mon|tue|wed|thu|fri|sat)(-([0-7]|sun|mon|tue|wed|thu|fri|sat))?)(/[1-9][0-9]?)?$'})
    message: the day of the week in schedule is 0 to 7, sun to sat, a range or *
  - that: all(keys(var.environment), {# matches '^[A-Za-z_][A-Za-z0-9_]*$'})
    message: the names in environment are letters, digits and "_"
  - that: all(values(var.environment), {string(#) matches '^[^\\x00-\\x1f\\x{2028}\\x{2029}]*$' and not (string(#) endsWith " ")})
    message: cron cannot keep a value of environment that has a tab or a line break, or that ends with a space
after: [package#cron, package#cronie, "user#${var.user}"]
needs:
  users: ${var.user}
  # The absolute paths among the words of the command, without the files that it redirects its output to.
  paths: >-
    ${filter(split(regexReplace(var.command ?? "", '>+\\s*\\S+|[\\s;&|()<=\x22\x27]', " "), " "), {# matches '^/[^/$*?`][^$*?`]*$'})}
maps: lines
program: cron.sh
get_many: true
undo: true
run_as: root
owns: ['/etc/cron.d/settle-${regexReplace(var.name, "[^A-Za-z0-9_-]", "_")}']
prune: true
auto_prune: true
