description: |
  an upgrade of the installed packages with apt or dnf; the name is all, or security for the packages that have a security update

  A plan lists the packages from the index as it is, and never updates the index. Held packages stay, and so do the versions that
  package resources declare. Changed configuration files are kept. A note says when a reboot is needed.
example: |
  - security: {}
vars:
  removals: {default: false, compare: false, description: "whether an upgrade may remove other packages, as apt-get dist-upgrade does. Otherwise it is kept back. The removal of a declared package is refused. dnf always removes its oldest kernel"}
  autoremove: {default: false, compare: false, description: "whether to remove the dependencies that no package needs any more. Those of a package that the same run removes go in the next run"}
  update: {default: 12h, pattern: '^(never|[1-9][0-9]{0,3}[mhd])$', compare: false, description: "how old the index may be, such as 30m, 12h or 7d, or never. It is also updated after a change of the sources. A failed update is reported and ignored; if the age of the index is not known, a note says so. Once the last successful update (or, if there is none, the first failure) is twice as old as this limit, the resource is unmet"}
  provider: {enum: [apt, dnf], default: '${host.family == "debian" ? "apt" : "dnf"}', compare: false, description: the package manager}
  ensure: {enum: [present]}
check:
  - {that: 'var.name in ["all", "security"]', message: "the name says which updates to install: all or security"}
# The index has a command of its own, because its update is no change and must refresh no subscriber.
resources:
  - exec:
      - index:
          when: var.update != "never"
          command: update_package_index
          unless: package_index_is_fresh
          shell: [/bin/sh, -c, 'eval "$FUNCTIONS"; "$0"']  # the scripts would fill the plan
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
            FUNCTIONS: |
              # is_fresh STAMP
              is_fresh() {
                if [ "$PROVIDER" = dnf ]; then
                  sources=/etc/yum.repos.d
                  ls /var/cache/*dnf*/*/repodata/*primary.xml* || return 1
                else
                  sources='/etc/apt/sources.list*'
                  ls /var/lib/apt/lists/*_Packages* && ! grep -qsx pending /var/lib/apt/lists/settle-updated || return 1
                fi
                [ ! -e "$PENDING" ] && [ -n "$(find "$1" -prune -mmin "-$MINUTES")" ] && [ -z "$(find $sources -cnewer "$1")" ]
              }
              package_index_is_fresh() { is_fresh "$UPDATED"; }
              # The first run takes over the age of a fresh index.
              adopt_index() {
                stamp=/var/lib/apt/lists/partial
                [ "$PROVIDER" = apt ] || stamp=$(ls -t /var/cache/*dnf*/*/repodata/*primary.xml* | head -n 1)
                [ ! -e "$UPDATED" ] && is_fresh "$stamp" && touch -r "$stamp" "$UPDATED"
              }
              succeed() { touch "$UPDATED" "$@" && rm "$PENDING"; exit; }
              update_package_index() {
                if adopt_index >/dev/null 2>&1; then exit 0; fi
                [ -e "$PENDING" ] || touch "$PENDING"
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
              }
facts:
  # A fact cannot call the program, so upgrade.sh reads list_reboot_causes from here. With dnf, it names the packages for which the slow
  # plugin needs-restarting asks for a reboot. Debian creates /run/reboot-required only with unattended-upgrades, so a new kernel counts too.
  needs_reboot:
    require: [exec#index, "upgrade#${var.name}"]
    late: true
    format: json
    provider: shell
    cwd: /
    environment: {PROVIDER: "${var.provider}"}
    command: |
      set -e
      list_reboot_causes() {
        booted=$(sed -n 's/^btime //p' /proc/stat)
        if [ "$1" = dnf ]; then
          installed=$(rpm -qa --qf '%{INSTALLTIME}:%{NAME}\n' kernel kernel-core kernel-rt glibc linux-firmware microcode_ctl systemd dbus dbus-broker) || return
          for package in $installed; do [ "${package%:*}" -le "$booted" ] || echo "${package#*:}"; done
        else
          [ ! -e /run/reboot-required ] || grep -s . /run/reboot-required.pkgs || echo 'an upgraded package'
          for kernel in $(find /boot -maxdepth 1 -name 'vmlinu[xz]-*' -newerct "@$booted" 2>/dev/null); do echo "linux-image-${kernel#*-}"; done
        fi
      }
      causes=$(list_reboot_causes "$PROVIDER")
      if [ -n "$causes" ]; then echo true; else echo false; fi
outputs:
  needs_reboot:
    value: ${host.needs_reboot}
    require: upgrade#${var.name}
    description: whether the machine needs a reboot after the upgrade, also for what an earlier run or another program has installed
program: upgrade.sh
run_as: root
identity: []
after: [repository, package, /etc/apt, /etc/yum.repos.d, /etc/dnf]
