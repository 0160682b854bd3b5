description: |
  an upgrade of the installed packages with apt or dnf; the name is all, or security for the packages that have a security update

  A plan lists the packages from the index as it is, and never updates the index. Held packages stay, and so do the versions that
  package resources declare. Changed configuration files are kept. A note says when a reboot is needed.
example: |
  - security: {}
vars:
  removals: {default: false, compare: false, description: "whether an upgrade may remove other packages, as apt-get dist-upgrade does. Otherwise it is kept back. The removal of a declared package is refused. dnf always removes its oldest kernel"}
  autoremove: {default: false, compare: false, description: "whether to remove the dependencies that no package needs any more. Those of a package that the same run removes go in the next run"}
  update: {default: 12h, pattern: '^(never|[1-9][0-9]{0,3}[mhd])$', compare: false, description: "how old the index may be, such as 30m, 12h or 7d, or never. It is also updated after a change of the sources. A failed update is reported and ignored; once the index is twice as old, a note gives its age"}
  provider: {enum: [apt, dnf], default: '${host.family == "debian" ? "apt" : "dnf"}', compare: false, description: the package manager}
  ensure: {enum: [present]}
check:
  - {that: 'var.name in ["all", "security"]', message: "the name says which updates to install: all or security"}
# The index has a command of its own, because its update is no change and must refresh no subscriber.
resources:
  - exec:
      - index:
          when: var.update != "never"
          command: eval "$UPDATE_INDEX"  # the scripts would fill the plan
          unless: eval "$INDEX_IS_FRESH"
          provider: shell
          user: root
          cwd: /
          unchanged: true
          undo: skip
          ignore_failure: true
          environment:
            LC_ALL: C.UTF-8
            PROVIDER: ${var.provider}
            MINUTES: '${int(regexFind(var.update, "[0-9]+") ?? "0") * (var.update endsWith "d" ? 1440 : var.update endsWith "h" ? 60 : 1)}'
            # A failed update also touches the files of the index, so two files of its own tell how the updates have ended.
            # upgrade.sh reads them too.
            UPDATED: /var/cache/settle-${var.provider}-updated
            PENDING: /var/cache/settle-${var.provider}-pending
            UPDATE_INDEX: |
              succeed() { touch "$UPDATED" "$@" && rm "$PENDING"; exit; }
              touch "$PENDING"
              if [ "$PROVIDER" = dnf ]; then
                said=$(dnf -y --refresh makecache 2>&1) || { echo "$said" >&2; exit 1; }
                echo "$said" | grep -E '^Ignoring repositories|^>>> .*(Librepo error|Usable URL not found|All mirrors)' || succeed # see skip_if_unavailable
                exit 0
              fi
              for _ in $(seq 300); do
                said=$(apt-get -qq -o APT::Update::Error-Mode=any update 2>&1) && succeed /var/lib/apt/lists/partial
                case $said in *'Could not get lock'*) sleep 1 ;; *) break ;; esac
              done
              touch -c -d @1 /var/lib/apt/lists/partial; echo "$said" >&2; exit 1
            INDEX_IS_FRESH: |
              if [ "$PROVIDER" = dnf ]; then
                sources=/etc/yum.repos.d
                ls /var/cache/*dnf*/*/repodata/*primary.xml* || exit 1
              else
                sources='/etc/apt/sources.list*'
                ls /var/lib/apt/lists/*_Packages* && ! grep -qsx pending /var/lib/apt/lists/settle-updated || exit 1
              fi
              [ ! -e "$PENDING" ] && [ -n "$(find "$UPDATED" -mmin "-$MINUTES")" ] && [ -z "$(find $sources -cnewer "$UPDATED")" ]
facts:
  # A fact cannot call the program, so this asks what list_reboot_causes asks in apt.sh and dnf.sh.
  needs_reboot:
    require: [exec#index, "upgrade#${var.name}"]
    format: json
    provider: shell
    cwd: /
    environment: {PROVIDER: "${var.provider}"}
    command: |
      set -e
      booted=$(sed -n 's/^btime //p' /proc/stat) needed=false
      if [ "$PROVIDER" = dnf ]; then
        times=$(rpm -qa --qf '%{INSTALLTIME}\n' kernel kernel-core kernel-rt glibc linux-firmware microcode_ctl systemd dbus dbus-broker)
        for installed in $times; do [ "$installed" -le "$booted" ] || needed=true; done
      elif [ -e /run/reboot-required ] || [ -n "$(find /boot -maxdepth 1 -name 'vmlinu[xz]-*' -newerct "@$booted")" ]; then
        needed=true
      fi
      echo "$needed"
outputs:
  needs_reboot:
    value: ${host.needs_reboot}
    require: upgrade#${var.name}
    description: whether the machine needs a reboot after the upgrade, also for what an earlier run or another program has installed
program: upgrade.sh
run_as: root
identity: []
after: [repository, package, /etc/apt, /etc/yum.repos.d, /etc/dnf]
