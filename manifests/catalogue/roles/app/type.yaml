description: |
  a program as a hardened systemd service, with its code, its user, its environment and checks

  With code, the role deploys from git, or a built artifact. A version is a commit or an artifact, with its environment and
  command. It is fetched, built and migrated in a directory of its own, and only then one switch makes it the running one.
  With spare_port, a release drops no request. Without code, name the resources that bring the code in restart_on.

  settle undoes a run after which the program no longer answers, or does not run for five seconds. With port,
  the five seconds count from its first answer.
  Without spare_port, a program that first answers just after patience has expired may pass without running for five seconds.
  systemd starts the program again when it ends, and "settle check" reports a recent crash.

  The unit is app-NAME.service, and its output goes to the journal. The program can write only to /var/lib/app-NAME,
  which is its HOME, to a /tmp of its own, and to the paths under writable. It cannot use sudo or sendmail.
  "sudo settle-app NAME COMMAND" runs a command with the user, directory, variables and sandbox of the program.
  An application without command has no sandbox. "sudo settle-app NAME --releases" lists the kept builds.

  Undo and pruning keep the data in /var/lib/app-NAME. settle refuses a rename
  until you have moved the data: see "settle help application".

  The role runs on Debian 12 and 13. It has not been tested on the RHEL family.
example: |
  - app:
      - shop: {command: "python3 -m http.server --bind 127.0.0.1 $PORT", port: 8000}
vars:
  command:
    type: any
    verbatim: true
    description: |
      text for "/bin/sh -e", or a list of exact words. Every user can read it, so put secrets into environment

      Leave it out for code that another program runs, such as PHP. The application then has no service.
  code:
    type: map
    verbatim: true
    description: |
      a repository, as {url: URL, ref: TAG}; or an artifact, as {file: PATH} or {archive: URL, checksum: "sha256:…"}

      ref can also be a branch or a commit, and is by default the default branch.
      The server fetches url, which can also be the path of a repository on that server. The logins are those of the
      type git: username and password, or key_file with host_key or accept_host_key.
      A tag is looked up once, so use a branch for a name that moves. The checkout has submodules, but no history.

      file is a path on the machine where you start settle, relative to the manifest. With checksum, any other file is refused.
      The server downloads archive, with username and password or with headers, as the type archive does.
      The downloads of the kept builds stay in /var/cache/settle-app/NAME. An undo removes a file that the undone run downloaded.
      An artifact is a tar archive (plain, gzip, bzip2 or xz), a zip archive, or else a single program. A .jar or .war stays whole.
      strip: 1 removes the top directory of an archive, which has to contain all files. name replaces the name of the file, which a single program keeps.
      The SHA-256 of an artifact counts as its commit. See "settle help artifacts".

      Every user can read the code, which is below /opt/settle-app/NAME. The last five builds, with the running one,
      are kept there for an undo. An undone build is the first to be removed.
  build:
    type: string
    verbatim: true
    description: |
      text for "bash -eo pipefail" that builds the code. It runs as user, once for each new commit

      bash goes on after a failure before &&, so write && only in the last line.
      It runs again after you edit build, build_environment, cwd, shared or shared_files, and after an upgrade of Debian,
      unless a kept build matches. Every user can read the files that build and migrate write. A file becomes private to user
      if it contains a secret or a URL's password from environment, of 12 characters or more.
      settle does not detect an encoded secret.

      For a private dependency, put the key and known_hosts into /var/lib/app-NAME/.ssh, as files of user with
      "before: app_version#NAME". If the account has a .ssh in a home of its own, ssh uses that directory instead.
      The running program can read the key, and a backup of the data has it.
  build_environment:
    type: map
    verbatim: true
    description: |
      the variables for build, in place of environment and PORT; {} gives it none. A change builds again

      A kept build with the same variables is used again.
      Without build_environment, a change of environment keeps the build, with the values that it has stored.
      A file that contains a value of build_environment stays readable. Put a public key here if nginx has to serve it
      in a built file.
  migrate:
    type: string
    verbatim: true
    description: |
      like build, for a database. It gets environment, and runs once for each new commit and after you edit it

      It also runs again after the role backup has restored a database on this host. Until then, "settle check" finds a fault.
      The previous version runs meanwhile, and after an undo, so it has to work with the new schema.
      Write into the code only in build.
      A failed migration is held: no later apply repeats it until you correct the commit or the application.
  shared:
    type: list
    default: []
    verbatim: true
    pattern: '^\.?[\w-][\w .-]*(/\.?[\w-][\w .-]*)*/?$'
    description: |
      the directories of the repository to which the program writes, such as media. The rest of the code is read-only

      Each becomes a link into /var/lib/app-NAME, and starts with what the commit has there.
      A later commit adds its new directories, but no files. No path may lie below another one.
  shared_files:
    type: list
    default: []
    verbatim: true
    pattern: '^\.?[\w-][\w .-]*(/\.?[\w-][\w .-]*)*$'
    description: like shared, for files such as db.sqlite3. If the commit lacks the file, the program can create it
  cwd:
    type: string
    default: '${var.code == nil ? "/var/lib/app-" + var.name : "."}'
    pattern: '^[^\x00-\x1f\\]+$'
    description: |
      the working directory; by default /var/lib/app-NAME. With code it is a directory of the repository, by default its top

      A program whose cwd is in the output current of another application restarts with each version of that application.
  user:
    type: string
    default: ${var.name}
    pattern: '^[a-z_][a-z0-9_-]{0,31}$'
    description: the account that runs the program. A missing account is created, and an existing one keeps its rights
  environment:
    type: map
    default: {}
    verbatim: true
    description: |
      variables for the program and for migrate. Only root can read their file

      Python holds the output of print back from the journal, unless it gets PYTHONUNBUFFERED: 1.
  port:
    type: int
    description: |
      the port of 127.0.0.1 on which the program answers HTTP. It gets the number as PORT, and a check asks there

      If the program listens on all addresses, only the firewall keeps strangers from it.
  spare_port:
    type: int
    distinct_from: [port, spare_port]
    description: |
      a second port, for releases that drop no request. It needs code, command and port, and a site in front

      A new version has to answer on this port before it gets any request, and it serves from there while the service
      restarts. This second copy is the unit app-NAME.spare.service, and gets the number as PORT. It runs only during a
      release or a restart, with the same data. A drop-in of app-NAME.service does not apply to it.
      See "settle help releases".
  drain_timeout:
    type: string
    pattern: '^[0-9]+[sm]$'
    description: with spare_port, how long open requests may take to end before their copy is stopped, such as 45s or 2m; by default 10s
  health:
    type: string
    pattern: '^/\S*$'
    description: |
      a path that has to answer with 2xx, such as /health

      Without it, the check asks / and also accepts a redirect or a refusal such as 404.
  patience:
    type: string
    description: |
      how long the program may take to answer after a change, before the whole run is undone; by default 30s

      The longest patience of the failing checks counts, so a value below that of a site in front has no effect on the undo.
      With spare_port, a version that needs longer fails its trial.
  restart_on:
    type: list
    default: []
    description: |
      the resources whose change restarts the program, such as git#/srv/shop

      Unlike those of subscribe, they may use the program's account.
  writable:
    type: list
    default: []
    pattern: '^/[^\x00-\x1f\\"]+$'
    description: further existing directories to which the program may write. Their owners and modes have to allow that too
  separate:
    type: bool
    description: >-
      set it to true if this application replaces an unrelated one in the same run. settle otherwise refuses the run as
      a rename. It has no effect if the previous application had it too
  ensure: {enum: [present], description: "to remove an application, delete it from the manifest and prune"}
data:
  exists: |
    [ -e "/var/lib/app-$1" ] || exit 1
    file=$(find "/var/lib/app-$1/" ! -type d -print -quit) || exit 2
    [ -n "$file" ]
  rename: systemctl disable --now app-$1; mv -T /var/lib/app-$1 /var/lib/app-$2
check:
  - that: var.name matches "^[a-z][a-z0-9_-]*$"
    message: the name becomes part of a unit's name, so use only lower-case letters, digits, "_" and "-"
  - that: var.command != nil || var.code != nil
    message: an application needs command, code or both
  - that: var.command == nil || toJSON(var.command) matches '^\\[?"[^"]'
    message: write the command as a string or as a list of words
  - that: var.command != nil || var.port == nil && len(concat(var.restart_on, var.writable)) == 0
    message: port, restart_on and writable need command
  - that: 'all(concat(keys(var.environment), keys(var.build_environment ?? {})), # matches "^[A-Za-z_][A-Za-z0-9_]*$")'
    message: the name of a variable has only letters, digits and "_", and does not begin with a digit
  - that: 'all(concat(values(var.environment), values(var.build_environment ?? {})), toJSON(#) startsWith "\"")'
    message: the value of a variable is text, and no list or map
  - that: var.port == nil || var.port >= 1024 && var.port <= 65535
    message: the program has no privileges, so choose a port from 1024 to 65535; the role site serves ports 80 and 443
  - that: var.spare_port == nil || var.code != nil && var.port != nil
    message: spare_port needs code, command and port
  - that: var.spare_port == nil || var.spare_port >= 1024 && var.spare_port <= 65535
    message: the program has no privileges, so choose a port from 1024 to 65535
  - that: var.drain_timeout == nil || var.spare_port != nil
    message: drain_timeout needs spare_port
  - that: (var.patience ?? "30s") matches "^[0-9]+[sm]$" || var.spare_port == nil
    message: with spare_port, write patience in whole seconds or minutes, such as 90s or 2m
  - that: 'none(keys(var.environment), # startsWith "LD_") || var.spare_port == nil'
    message: >-
      with spare_port, systemd also starts a program as root with these variables; set a variable that begins with LD_ in command instead,
      as in "LD_PRELOAD=/usr/lib/libname.so ./shop"
  - that: var.code != nil || (var.build ?? var.migrate) == nil && len(concat(var.shared, var.shared_files)) == 0
    message: build, migrate, shared and shared_files need code
  - that: var.build_environment == nil || var.build != nil
    message: build_environment needs build
  - that: 'none(var.shared, trimSuffix(#, "/") in var.shared_files)'
    message: a path is either under shared or under shared_files
  - that: 'var.code == nil || count([var.code?.url, var.code?.file, var.code?.archive], (# ?? "") != "") == 1'
    message: code needs exactly one of url (a git repository), file (an artifact in the project) and archive (the URL of an artifact)
  - that: 'var.code?.url == nil || all(keys(var.code), # in ["url", "ref", "username", "password", "key_file", "host_key", "accept_host_key"])'
    message: with url, the keys of code are url, ref, username, password, key_file, host_key and accept_host_key
  - that: 'var.code?.file == nil || all(keys(var.code), # in ["file", "checksum", "strip", "name"])'
    message: with file, the keys of code are file, checksum, strip and name
  - that: 'var.code?.archive == nil || all(keys(var.code), # in ["archive", "checksum", "strip", "name", "username", "password", "headers"])'
    message: with archive, the keys of code are archive, checksum, strip, name, username, password and headers
  - that: not (string(var.code?.file ?? "") contains "://")
    message: code.file is a path; write a URL under code.archive
  - that: string(var.code?.archive ?? "file://") matches "^(https?|file)://"
    message: code.archive is a URL, such as https://example.org/shop.tar.gz; write a path under code.file
  - that: var.code?.archive == nil || var.code?.checksum != nil
    message: 'code.archive needs checksum: "sha256:HEX"; sha256sum prints HEX'
  - that: var.code?.checksum == nil || string(var.code.checksum) matches "^sha256:[0-9a-fA-F]{64}$"
    message: 'write code.checksum as "sha256:" and the 64 digits that sha256sum prints'
  - that: string(var.code?.strip ?? 0) matches "^[0-9]+$"
    message: code.strip is a number of directories, such as 1
  - that: string(var.code?.name ?? "a") matches "^[.]?[^/.][^/]*$"
    message: code.name is the name of a file without a directory, such as shop.jar
  - that: var.code != nil || var.cwd startsWith "/"
    message: cwd has to be an absolute path
  - that: var.code == nil || not (var.cwd matches "^/|(^|/)[.][.](/|$)")
    message: with code, cwd is a directory of the repository, such as backend
  - that: var.health == nil || var.port != nil
    message: health needs port
  - that: var.patience == nil || var.port != nil
    message: patience needs port
  - that: 'none(concat([var.cwd], var.writable), # matches "^/(home|root|tmp|var/tmp)(/|$)")'
    message: the program cannot see /home, /root, /tmp and /var/tmp; use a directory below /srv
outputs:
  url:
    value: '${var.port == nil ? nil : "http://127.0.0.1:" + string(var.port)}'
    description: where the program answers, for the property proxy of a site
  data:
    value: /var/lib/app-${var.name}
    description: the directory of its data, for a backup
  current:
    value: '${var.code == nil ? nil : "/opt/settle-app/" + var.name + "/current"}'
    description: "the directory of the running version, for the cwd of a worker or the root of a site. It needs code"
parallel_checks: true
checks:
  runs:
    when: var.command != nil
    command: [/usr/local/lib/settle-check-program, runs, "app-${var.name}", "${var.port ?? 0}", '${var.health ?? "/"}', '${var.patience ?? "30s"}']
    patience: '${var.port == nil ? nil : var.patience ?? "30s"}'
    covers: all
  answers:
    when: var.port != nil
    url: http://127.0.0.1:${var.port}${var.health ?? "/"}
    status: &statuses "${var.health == nil ? [200, 204, 301, 302, 303, 307, 308, 400, 401, 403, 404, 405, 426] : nil}"
    patience: ${var.patience ?? "30s"}
    covers: all
  listens:
    when: var.port != nil
    command: [/usr/local/lib/settle-check-app, "app-${var.name}", "${var.port ?? 0}"]
    covers: all
  writes:
    when: len(var.writable) > 0
    user: ${var.user}
    cwd: /
    command: ${concat(["/usr/local/lib/settle-check-program", "writes"], var.writable)}
alerts:
  # Between two crashes, the checks pass.
  crashes:
    when: var.command != nil
    command: [/usr/local/lib/settle-check-program, crashes, "app-${var.name}.service"]
    for: 35m
  spare:
    when: var.spare_port != nil
    command:
      - sh
      - -c
      - |
        test -e /run/app-${var.name}.spare/serving-* || exit 0
        echo "the spare of ${var.name} has the requests, because app-${var.name} has not answered since its restart; see journalctl -u app-${var.name}"
        exit 1
    cwd: /
    covers: [] # a fault of the service does not say that the spare serves
  # A reboot can start the program before the apply that migrates, and PHP runs without a start.
  # The role backup touches the file loaded, and app_version touches a stamp after each migration.
  migrated:
    when: var.migrate != nil
    command:
      - bash
      - -c
      - |
        for stamp in /opt/settle-app/${var.name}/migrated/*; do
          [[ -e $stamp && /var/lib/settle-restore/loaded -nt $stamp ]] || exit 0
        done
        echo "${var.name} has not been migrated since a database was restored; run settle apply, or see settle help backups if it is held"
        exit 1
    cwd: /
resources:
  - package:
      - defaults: {when: var.code != nil, recommends: false, keep: true, before: "app_version#${var.name}"}
      - git: {when: 'var.code?.url != nil'}
      - ca-certificates: {}
      - openssh-client: {when: 'var.code?.url != nil'}
      - python3: {}
  # The account may be a person's, so its shell and its home are left alone.
  - user:
      - app-account: {user: "${var.user}", system: true}
  - file:
      # Declared so that pruning names the data that is left. It has no owner here, because systemd hands
      # the files to a changed user only while the directory itself belongs to another account.
      - app-data: {path: "/var/lib/app-${var.name}", ensure: directory, undo: false}
      - app-check: {when: var.port != nil, path: /usr/local/lib/settle-check-app, source: listens.sh, mode: "0755"}
      - program-check: {when: var.command != nil, path: /usr/local/lib/settle-check-program, source: check.sh, mode: "0755"}
      - settle-app: {path: /usr/local/sbin/settle-app, source: settle-app.sh, mode: "0755"}
      - needrestart:
          path: /etc/needrestart/conf.d/settle-app.conf
          content: |
            # Managed by settle. A restart after an update would repeat a command of settle-app, or drop the requests of a spare.
            $nrconf{override_rc}{qr(^settle-app-|^app-.+\.spare\.service)} = 0;
          mode: "0644"
          parents: true
      - app-environment:
          when: var.code == nil
          path: /etc/default/app-${var.name}
          jinja: environment.j2
          mode: "0600"
          # A worker keeps its environment and command if the new version of the code in its cwd is rejected.
          require: &version_in_cwd >-
            ${var.cwd matches "^/opt/settle-app/[^/]+/current(/|$)" ? ["app_version#" + split(var.cwd, "/")[3]] : []}
  - file:
      - defaults: {when: var.spare_port != nil, mode: "0644", before: "app_version#${var.name}"}
      - spare-program: {path: /usr/local/lib/settle-app-spare, source: spare.py, mode: "0755"}
      - spare-settings:
          path: /etc/settle-app/${var.name}.spare.json
          jinja: spare.j2
          with: {statuses: *statuses}
          mode: "0600"
          parents: true
      - spare-unit: {path: "/etc/systemd/system/app-${var.name}.spare.service", jinja: service.j2, with: {is_spare: true}}
      # The role site includes the snippet of its proxy's port. With open_file_cache, nginx would remember a removed flag.
      - spare-snippet:
          path: /etc/nginx/snippets/spare-${var.port ?? 0}.conf
          content: |
            # Managed by settle
            open_file_cache off;
            if (-e /run/app-${var.name}.spare/serving-${var.port ?? 0}-${var.spare_port ?? 0}) { proxy_pass http://127.0.0.1:${var.spare_port ?? 0}; }
          parents: true
  - exec:
      - spare-snippet:
          when: var.spare_port != nil
          command: systemctl reload nginx
          cwd: /
          onlyif: systemctl --quiet is-active nginx
          on_refresh: check
          refreshonly: true
          subscribe: file#spare-snippet
          undo: again
  # Each checksum has its own file, so a rollback needs no server. app_version removes the file with its last build, and an undo removes a new file.
  # The file is not below /opt/settle-app, because the umask can close the directories that archive creates.
  - archive:
      - download:
          when: var.code?.archive != nil
          url: ${var.code?.archive ?? "file:///none"}
          checksum: ${var.code?.checksum ?? nil}
          username: ${var.code?.username ?? nil}
          password: ${var.code?.password ?? nil}
          headers: ${var.code?.headers ?? nil}
          path: /var/cache/settle-app/${var.name}/${lower(string(var.code?.checksum ?? "none"))}
          keep: true
          require: package#ca-certificates
          before: app_version#${var.name}
  - app_version:
      - ${var.name}:
          when: var.code != nil
          file: ${var.code?.file ?? nil}
          download: '${var.code?.archive == nil ? nil : "/var/cache/settle-app/" + var.name + "/" + lower(string(var.code?.checksum))}'
          download_name: >-
            ${var.code?.archive == nil ? nil
            : last(split(trimSuffix(split(split(var.code.archive, "#")[0], "?")[0], "/"), "/"))}
          artifact: ${var.code?.name ?? nil}
          checksum: ${var.code?.checksum ?? nil}
          strip: '${var.code?.strip == nil ? nil : int(var.code.strip)}'
          url: ${var.code?.url ?? nil}
          ref: ${var.code?.ref ?? nil}
          username: '${var.code?.url == nil ? nil : var.code?.username ?? nil}'
          password: '${var.code?.url == nil ? nil : var.code?.password ?? nil}'
          key_file: ${var.code?.key_file ?? nil}
          host_key: ${var.code?.host_key ?? nil}
          accept_host_key: ${var.code?.accept_host_key ?? nil}
          user: ${var.user}
          command: >-
            ${toJSON(var.command ?? "") startsWith "["
            ? "exec " + join(map(var.command, jinja.quote(#)), " ")
            : var.command ?? nil}
          cwd: ${var.cwd}
          environment: ${var.environment}
          port: ${var.port ?? nil}
          build: ${var.build ?? nil}
          build_environment: ${var.build_environment ?? nil}
          migrate: ${var.migrate ?? nil}
          shared: '${map(var.shared, trimSuffix(#, "/"))}'
          shared_files: '${len(var.shared_files) > 0 ? var.shared_files : nil}'
          trial: '${var.spare_port == nil ? nil : ["/usr/local/lib/settle-app-spare", "try", var.name]}'
          trial_needs: '${var.spare_port == nil ? nil : concat(var.restart_on, var.writable)}'
          require: file#app-data
          before: file#app-unit
          notify: service#program
  - file:
      # A rejected release must not change the health path by which a restart tests the running version.
      - main-settings:
          when: var.spare_port != nil
          path: /etc/settle-app/${var.name}.main.json
          jinja: spare.j2
          with: {statuses: *statuses}
          mode: "0600"
          require: app_version#${var.name}
          before: file#app-unit
      - app-unit:
          when: var.command != nil
          path: /etc/systemd/system/app-${var.name}.service
          jinja: service.j2
          mode: "0644"
          require: *version_in_cwd
  - service:
      - program:
          when: var.command != nil
          unit: app-${var.name}
          enable: true
          require: [user#app-account, file#app-data]
          subscribe: [file#app-environment, file#app-unit]
          # A worker whose cwd is in the code of another application restarts with each version of it.
          restart_on: >-
            ${concat(var.restart_on, var.cwd matches "^/opt/settle-app/[^/]+/current(/|$)"
            ? ["app_version#" + split(var.cwd, "/")[3]]
            : [])}
