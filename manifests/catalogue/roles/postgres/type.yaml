description: |
  a PostgreSQL server with a database, and an account of the same name that owns it

  The output url is what an application needs, as in DATABASE_URL: ${output.postgres.shop.url}.
  Several instances share the server on port 5432. For a database on another host, declare the instance for all hosts,
  with server, address and from. Apply to that host first.
  The role makes no backup: list the database under postgres of the role backup.

  A run is undone if an application with code on the same host can no longer log in with url, as after a new password
  beside a build that fails. It is also undone if it makes a setting of the server or a line of pg_hba.conf invalid.
  A setting that waits for a restart or a reload is unmet.
  "settle check" finds that fault too, and a fault when the account cannot log in or use its tables,
  or an upgrade of Debian has changed the order of text.

  Pruning and undo keep the database and its account. The account loses its login when you delete the instance.
  "settle help databases" shows how to drop them, and how to add accounts.
  settle refuses to rename an instance until you have renamed its database.
  After you have pruned the last instance, run "systemctl restart postgresql". Until then, only ufw keeps other hosts out.

  The role runs on Debian 12 and 13. It does not support the RHEL family.
example: |
  - postgres:
      - shop:
          password: ${var.database_password}   # a secret of the project: see settle help secrets
vars:
  password: {type: string, required: true, secret: true, verbatim: true, description: the password of the account}
  extensions:
    type: list
    default: []
    description: >-
      the extensions of the database, such as pg_trgm.
      The role neither updates one, nor adds it to shared_preload_libraries
  server:
    type: string
    description: >-
      the host of the inventory that runs the server. Other hosts get only the outputs.
      By default each host runs a server
  address:
    default: 127.0.0.1
    pattern: '^[\w.:-]+$'
    description: the IP address or name at which other hosts reach server
  from:
    type: list
    default: []
    verbatim: true
    pattern: '^([0-9]+(\.[0-9]+){3}|[0-9a-f:]*:[0-9a-f:]*)(/[0-9]+)?$'
    description: |
      the addresses and networks of other hosts that may log in, such as 10.8.0.0/24

      The role opens the port to them in ufw, and the server then listens on all addresses, which takes one restart.
      It does not turn ufw on. It does not enforce TLS, so use a private network, as of the role wireguard.
      A line of your own in pg_hba.conf remains in force, and wins if it comes first.
  separate:
    type: bool
    description: >-
      set it to true if this database replaces an unrelated one in the same run. settle otherwise refuses the run as
      a rename. It has no effect if the previous database had it too
  ensure: {enum: [present], description: "to stop managing the database, delete it from the manifest"}
data:
  exists: |
    command -v psql >/dev/null || exit 1
    query() { runuser -u postgres -- psql -XAt -p 5432 -d "$1" -c "$2"; }
    found=$(query postgres "SELECT 1 FROM pg_database WHERE datname = '$1'") || exit 2
    [ -n "$found" ] || exit 1
    found=$(query "$1" 'SELECT 1 FROM pg_stat_user_tables LIMIT 1') || exit 2
    [ -n "$found" ]
  rename: >-
    runuser -u postgres -- psql -c 'ALTER DATABASE "$1" RENAME TO "$2"; ALTER ROLE "$1" RENAME TO "$2"'
    # after you have stopped its clients
check:
  - {that: 'host.family not in ["rhel", "suse"]', message: the role postgres supports only Debian}
  - that: var.name matches "^[a-z][a-z0-9_-]*$" && var.name not in ["postgres", "template0", "template1"]
    message: the name is that of a new database and account, so use only lower-case letters, digits, "_" and "-"
  - {that: var.password != "", message: "the password is empty; settle secret set --generate makes one"}
  - that: var.server == nil || var.server in keys(inventory.hosts)
    message: server names no host of the inventory; settle plan --list-hosts shows them
  - that: var.server == nil || var.server == inventory.name || var.address != "127.0.0.1" && len(var.from) > 0
    message: the server is another host, so give address and from
facts:
  cluster:
    command: [sh, find-cluster.sh]
    require: package#postgresql
    prune: true
# With this value, settle loads the manifest only once. The key is internal to settle.
x-settle-usual-facts:
  cluster: >-
    ${var.server != nil && var.server != inventory.name ? nil
    : {"bookworm": "15/main", "trixie": "17/main"}[host.codename ?? ""]}
outputs:
  url:
    value: >-
      postgresql://${var.name}:${urlencode(var.password)}@${var.server == nil || var.server == inventory.name ? "127.0.0.1"
      : var.address contains ":" ? "[" + var.address + "]" : var.address}:5432/${var.name}
    secret: true
    require: postgres_database#${var.name}
    description: the URL of the database, with the password
  host:
    value: '${var.server == nil || var.server == inventory.name ? "127.0.0.1" : var.address}'
    require: postgres_database#${var.name}
    description: the address of the server, for a program that takes no URL
parallel_checks: true
checks:
  login:
    when: &here var.server == nil || var.server == inventory.name
    command: [psql, -Xwh, 127.0.0.1, -U, "${var.name}", -c, SELECT 1, "${var.name}"]
    environment: &login
      PGPASSWORD: ${var.password}
      PGCONNECT_TIMEOUT: 10
      # /usr/bin/psql is a wrapper that takes longer than the login. It serves other versions than those of Debian 13 and 12.
      PATH: &path /usr/lib/postgresql/17/bin:/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/bin:/bin
  # A version that fails leaves the former one running with the former password. Its health page need not notice that.
  applications:
    when: *here
    command: [&script /usr/local/lib/settle-alert-postgres, applications, "${var.name}"]
    environment: {PATH: *path}
    patience: 0
    covers: all
  # Any resource of the manifest may write pg_hba.conf, which admits tests, or the settings, which config tests.
  admits: {when: *here, command: [*script, admits, "${var.name}"], user: postgres, cwd: /, patience: 0, covers: all}
  config: {when: *here, command: [*script, config, "${var.name}"], user: postgres, cwd: /, patience: 0, covers: all}
  port: {when: *here, command: [*script, port, "${var.name}"], environment: *login, cwd: /}
alerts:
  settings: {when: *here, command: [*script, settings, "${var.name}"], user: postgres, cwd: /, covers: [], apply: true}
  tables: {when: *here, command: [*script, tables, "${var.name}"], user: postgres, cwd: /, covers: []}
  collation: {when: *here, command: [*script, collation, "${var.name}"], user: postgres, cwd: /, covers: []}
  listens:
    when: &open (var.server == nil || var.server == inventory.name) && len(var.from) > 0
    command: [*script, listens, "${var.name}"]
    user: postgres
    cwd: /
    covers: []
resources:
  - package:
      - postgresql: {when: *here, keep: true}
      - ufw: {when: *open, recommends: false, keep: true}
  - file:
      - alert: {when: *here, path: *script, source: cluster.sh, mode: "0755"}
      # Listening on one address would fail at boot, when a tunnel comes up after the server.
      - listen:
          when: *open
          path: /etc/postgresql/${host.cluster}/conf.d/listen.conf
          content: "listen_addresses = '*'\n"
          mode: "0644"
  - block:
      - access:
          when: *open
          path: /etc/postgresql/${host.cluster}/pg_hba.conf
          content: |
            ${var.from
              | map(# contains "/" ? # : # + (# contains ":" ? "/128" : "/32"))
              | map('host "' + var.name + '" "' + var.name + '" ' + # + " scram-sha-256")
              | join("\n")}
  - ufw_rule:
      - clients: {when: *open, port: 5432, protocol: tcp, from: "${len(var.from) > 0 ? var.from : nil}"}
  - service:
      - defaults: {when: *here}
      - postgresql: {enable: true, steady: 0, keep: true, require: package#postgresql}
      # The unit postgresql remains active while its cluster is down.
      - cluster:
          unit: postgresql@${replace(host.cluster, "/", "-")}
          steady: 0
          keep: true
          refresh: reload
          subscribe: block#access
          restart_on: file#listen
  - postgres_role:
      - ${var.name}: {when: *here, password: "${var.password}", require: service#cluster}
  - postgres_database:
      - ${var.name}:
          when: *here
          owner: ${var.name}
          encoding: UTF8
          extensions: ${var.extensions}
          undo: false # an undo cannot take an extension back, and would then keep the applications too
          require: postgres_role#${var.name}
