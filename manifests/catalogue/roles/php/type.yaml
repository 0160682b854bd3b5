description: |
  a pool of php-fpm with a user of its own, which the role site can serve

  Give a site the directory of the code as root, and php: ${output.php.NAME.socket}. www-data and the pool's user have
  to be able to read the code. Let the user own only the directories to which the code writes.

  The pool answers 403 for a script in such a directory, because a visitor may have uploaded the script. The code can
  still include it. If the user can write to the site's root too, as for a WordPress that updates itself, every script runs.
  Set open_basedir under settings. If you set it in php.ini or .user.ini, add /usr/local/lib/settle-php-guard.php to it.

  The pool tests at each request whether a file has changed. PHP's errors are in /var/log/nginx/error.log.
  Each pool keeps its sessions in /var/lib/php/sessions-NAME-USER, unless settings names another place.
  "settle check" finds a fault when php-fpm would not start again with its files.

  All pools share one process of Debian's PHP. A reload waits up to 30 seconds for a pause between requests.
  It then gives the running requests 30 seconds to end, while new requests wait.
  The role sets that time in pool.d/00-settle.conf, which overrides a process_control_timeout in php-fpm.conf.

  After you have pruned the last pool, reload php-fpm and apply again. Until then, the pool runs on.

  The role runs on Debian 12 and 13. It does not support the RHEL family.
example: |
  - php:
      - blog: {extensions: [pgsql, mbstring]}
vars:
  user:
    type: string
    default: ${var.name}
    pattern: '^[a-z_][a-z0-9_-]{0,31}$'
    description: the account that runs the code. A missing account is created, and an existing one keeps its rights
  extensions:
    type: list
    default: []
    pattern: '^[a-z0-9+-]+$'
    description: the packages of extensions without their prefix php-, such as mysql, gd or xml
  environment: {type: map, default: {}, verbatim: true, description: variables for the code. Only root can read their file}
  settings:
    type: map
    default: {}
    verbatim: true
    description: |
      settings of php.ini, such as {memory_limit: 256M}

      upload_max_filesize is 10M by default, and post_max_size follows it. Raise the site's max_upload with it.
      For a max_execution_time above a minute, give the site a fastcgi_read_timeout under config.
      The command php gets neither settings nor environment.
  workers: {default: 5, description: how many requests the pool handles at once}
  reload_on:
    type: list
    default: []
    description: |
      the resources that bring the code, such as git#/srv/blog or app_version#blog

      Their change reloads PHP, which also empties its caches of paths and of APCu.
  ensure: {enum: [present], description: "to remove a pool, delete it from the manifest and prune"}
check:
  - that: host.family not in ["rhel", "suse"]
    message: the role php supports only Debian
  - that: var.name matches "^[a-z][a-z0-9_-]*$" && var.name not in ["www", "global"]
    message: the name of a pool has only lower-case letters, digits, "_" and "-", and is neither www nor global
  - that: var.workers >= 1
    message: a pool has at least one worker
  - that: 'all(keys(var.environment), # matches "^[A-Za-z_][A-Za-z0-9_]*$")'
    message: the name of a variable has only letters, digits and "_", and does not begin with a digit
  - that: 'all(keys(var.settings), # matches "^[A-Za-z_][A-Za-z0-9_.]*$")'
    message: a setting has a name such as date.timezone
  - that: >-
      all(concat(values(var.environment), values(var.settings)),
      toJSON(#) startsWith "\"" && not (string(#) contains "\n"))
    message: the value of a variable or a setting is one line of text
  - that: >-
      none(keys(var.settings),
      # matches "^opcache[.](memory_consumption|interned_strings_buffer|max_accelerated_files|jit_buffer_size)$"
      || # matches "^(opcache[.]preload.*|apc[.]shm_.*|apc[.]entries_hint)$")
    message: >-
      all pools share the memory of opcache and APCu, so PHP would ignore that setting here;
      put it into a file under /etc/php/VERSION/fpm/conf.d, and name that file under reload_on
  - that: 'all(values(var.environment), string(#) matches "^[^$]")'
    message: php-fpm takes no variable that is empty or begins with a dollar sign
facts:
  php:
    command: [sh, -c, 'expr "$(dpkg-query --status php-fpm)" : ".*Depends: php\([0-9.]*\)-fpm"']
    require: package#php-fpm
    prune: true
outputs:
  # With the version in its name, the socket is free for the next PHP while the former one still runs.
  socket:
    value: /run/php/php${host.php}-pool-${var.name}.sock
    require: service#fpm
    description: the socket of the pool, for the property php of a site
parallel_checks: true
checks:
  listens:
    command: [/usr/local/lib/settle-check-php, listens, "/run/php/php${host.php}-pool-${var.name}.sock"]
    patience: 10s
  log:
    when: (var.settings.error_log ?? "") startsWith "/"
    user: ${var.user}
    command: [/usr/local/lib/settle-check-php, log, '${var.settings.error_log ?? ""}']
alerts:
  starts:
    command: [/usr/local/lib/settle-check-php, starts, "/usr/sbin/php-fpm${host.php}"]
resources:
  - package:
      - php-fpm: {}
      - php-${each.value}: {for_each: "${var.extensions}", require: package#php-fpm, notify: service#fpm}
  - user:
      - account: {user: "${var.user}", system: true}
  - file:
      # Debian cleans its own directory by php.ini, and so would ignore the pool's lifetime of a session.
      - sessions:
          path: /var/lib/php/sessions-${var.name}-${var.user}
          ensure: directory
          owner: ${var.user}
          mode: "0700"
          keep: true
          undo: false
          require: package#php-fpm
      - guard: {path: /usr/local/lib/settle-php-guard.php, source: guard.php, mode: "0644"}
      - check: {path: /usr/local/lib/settle-check-pool, source: pool.sh, mode: "0755"}
      - php-check: {path: /usr/local/lib/settle-check-php, source: check.sh, mode: "0755"}
      - reload: {path: /usr/local/lib/settle-reload-php, source: reload.sh, mode: "0755"}
      # The next two files have the seconds that a reload gives the running requests. The reload waits for twice
      # that time at most, and systemd ends it after 90 seconds. They cause no reload themselves.
      - timeout:
          path: /etc/php/${host.php}/fpm/pool.d/00-settle.conf
          content: |
            ; Managed by settle
            [global]
            process_control_timeout = 30s
          mode: "0644"
      - unit:
          path: /etc/systemd/system/php${host.php}-fpm.service.d/settle-reload.conf
          content: |
            [Service]
            ExecReload=
            ExecReload=/usr/local/lib/settle-reload-php $MAINPID 30
          mode: "0644"
          parents: true
          require: file#reload
      - pool:
          path: /etc/php/${host.php}/fpm/pool.d/${var.name}.conf
          jinja: pool.j2
          with: {socket: "/run/php/php${host.php}-pool-${var.name}.sock"}
          mode: "0600"
          require: [user#account, file#sessions, file#guard, file#check]
          validate:
            - /usr/local/lib/settle-check-pool
            - /usr/sbin/php-fpm${host.php}
            - "%s"
            - ${join(keys(var.settings), " ")}
  - service:
      - fpm:
          unit: php${host.php}-fpm
          enable: true
          refresh: reload
          require: [file#timeout, file#unit]
          subscribe: ${concat(["file#pool"], var.reload_on)}
