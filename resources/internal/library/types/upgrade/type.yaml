description: |
  an upgrade of the installed packages with apt or dnf; the name is all, or security for the packages that have a security update

  A plan lists the packages from the index as it is, and never updates the index. Held packages stay, and so do the versions that
  package resources declare. Changed configuration files are kept. A note says when a reboot is needed.
example: |
  - security: {}
vars:
  removals: {default: false, compare: false, description: "whether an upgrade may remove other packages, as apt-get dist-upgrade does. Otherwise it is kept back. The removal of a declared package is refused. dnf always removes its oldest kernel"}
  autoremove: {default: false, compare: false, description: "whether to remove the dependencies that no package needs any more. Those of a package that the same run removes go in the next run"}
  update: {default: 12h, pattern: '^(never|[1-9][0-9]{0,3}[mhd])$', compare: false, description: "how old the index may be, such as 30m, 12h or 7d, or never. It is also updated after a change of the sources. A failed update is reported and ignored"}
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
            # A failed update also touches the files of the index, so it leaves a sign for the guard.
            UPDATE_INDEX: |
              if [ "$PROVIDER" = dnf ]; then
                touch /var/cache/settle-dnf-pending; dnf -y --refresh makecache && rm /var/cache/settle-dnf-pending; exit
              fi
              for _ in $(seq 300); do
                said=$(apt-get -qq -o APT::Update::Error-Mode=any update 2>&1) && exec touch /var/lib/apt/lists/partial
                case $said in *'Could not get lock'*) sleep 1 ;; *) break ;; esac
              done
              touch -c -d @1 /var/lib/apt/lists/partial; echo "$said" >&2; exit 1
            INDEX_IS_FRESH: |
              if [ "$PROVIDER" = dnf ]; then
                stamp=$(ls -t /var/cache/*dnf*/*/repodata/*primary.xml* | head -n 1) sources=/etc/yum.repos.d
                [ -n "$stamp" ] && [ ! -e /var/cache/settle-dnf-pending ] || exit 1
              else
                stamp=/var/lib/apt/lists/partial sources='/etc/apt/sources.list*'
                ls /var/lib/apt/lists/*_Packages* && ! grep -qsx pending /var/lib/apt/lists/settle-updated || exit 1
              fi
              [ -n "$(find "$stamp" -prune -mmin "-$MINUTES")" ] && [ -z "$(find $sources -cnewer "$stamp")" ]
program: upgrade.sh
run_as: root
identity: []
after: [repository, package, /etc/apt, /etc/yum.repos.d, /etc/dnf]
