# The machine knows only a small repository of its own, so nothing else is upgraded.
- name: dnf
  packages: dnf rpm createrepo-c
  shares: upgrade
  files:
    all.spec: |
      Name: all
      Version: %{v}
      Release: 1
      Summary: t
      License: MIT
      BuildArch: noarch
      %define sub() %{expand:%%package -n %1
      Summary: t
      %{?2:%2 %3}
      %%description -n %1
      %%files -n %1}
      %description
      %sub fixed
      %sub plain
      %sub pinned
      %sub broken Requires: %[%{v} == 1 ? "plain" : "missing"]
    updateinfo.xml: |
      <updates><update type="security"><id>T-1</id><pkglist><collection>
      <package name="fixed" epoch="0" version="2" release="1" arch="noarch"><filename>fixed-2-1.noarch.rpm</filename></package>
      </collection></pkglist></update></updates>
  setup: |
    test -x /share/settle # this ruins any machine but the disposable one
    mkdir -p /etc/rpm /etc/yum.repos.d /etc/dnf; echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
    printf '[main]\nplugins=0\nbest=1\n' >/etc/dnf/dnf.conf
    printf '[test]\nname=test\nbaseurl=file:///srv/rpms\ngpgcheck=0\n' >/etc/yum.repos.d/test.repo
    for v in 1 2 3; do rpmbuild -bb --quiet --define "v $v" --define '_rpmdir /srv/rpms' --define '__os_install_post %nil' all.spec; done
    createrepo_c -q --no-database /srv/rpms; modifyrepo_c updateinfo.xml /srv/rpms/repodata
    rpm -i /srv/rpms/noarch/*-1-1.*; rpm -U /srv/rpms/noarch/pinned-2-1.*
    echo 'resources: [upgrade: [security: {provider: dnf}]]' >first.yaml
    settle plan --strict first.yaml >out; grep 'upgrade#security .*may run .*known after the index is updated' out
  resources: |
    - package: [pinned: {ensure: "2", provider: dnf}]
    - upgrade: [security: {provider: dnf}]
  by_hand: dnf -q -y upgrade fixed
  then:
    - {do: rpm -U --oldpackage /srv/rpms/noarch/fixed-1-1.*, shows: [fixed 1-1 -> 3-1], verify: rpm -q fixed-3 plain-1}
    - do: sed -i s/security/all/ settle.yaml
      shows: [plain 1-1 -> 3-1, dnf keeps back broken]
      verify: test "$(rpm -qa --qf '%{NAME}=%{VERSION}\n' | sort | xargs)" = 'broken=1 fixed=3 pinned=2 plain=3'
    # Without advisories it is unmet. A repository that dnf skips makes the index old. A new glibc needs a reboot.
    - do: |
        rm -r /srv/rpms/repodata; createrepo_c -q --no-database /srv/rpms
        printf '[gone]\nname=gone\nbaseurl=file:///srv/gone\nskip_if_unavailable=1\n' >/etc/yum.repos.d/gone.repo
        touch -d '3 days ago' /var/cache/settle-dnf-updated
        printf 'Name: glibc\nVersion: 1\nRelease: 1\nSummary: t\nLicense: MIT\nBuildArch: noarch\n%%description\n%%files\n' >glibc.spec
        rpmbuild -bb --quiet --define "_rpmdir $PWD" glibc.spec; rpm -i noarch/glibc-*
        printf 'resources: [upgrade: [security: {provider: dnf}], exec: [touch rebooted: {when: output.upgrade.security.needs_reboot}]]' >last.yaml
        settle apply --strict last.yaml >out && exit 1; rm rebooted; grep 'a reboot is needed for glibc' out
        grep 'no repository has advisories' out; grep 'last succeeded 3 days ago' out
        rpm -e glibc; rm /etc/yum.repos.d/gone.repo; rpm -U --oldpackage /srv/rpms/noarch/plain-1-1.*
      shows: [plain 1-1 -> 3-1]

- name: apt
  machine: true
  shares: upgrade
  files:
    reboot.yaml: |
      resources:
        - exec: [reboot: {command: touch rebooted, when: output.upgrade.security.needs_reboot}]
        - upgrade: [security: {}]
        - package: [t-pinned: {ensure: "1*"}]
    publish: |
      # publish SUITE NAME VERSION [FIELD]
      mkdir -p "/srv/$1" build/DEBIAN build/etc; rm -f build/etc/*
      printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: t <t@example.org>\nDescription: t\n%s\n' "$2" "$3" "${4-}" >build/DEBIAN/control
      echo "/etc/$2.conf" >build/DEBIAN/conffiles; echo "$3" >"build/etc/$2.conf"
      deb=/srv/$1/$2_$3.deb; dpkg-deb -Znone --build build "$deb" >/dev/null
      cd "/srv/$1"
      { grep . "$OLDPWD/build/DEBIAN/control"; printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' "${deb##*/}" "$(wc -c <"$deb")" "$(sha256sum <"$deb")"; } >>Packages
      printf 'Suite: %s\nDate: %s\nSHA256:\n %.64s %s Packages\n' "$1" "$(date -Ru)" "$(sha256sum <Packages)" "$(wc -c <Packages)" >Release
  setup: |
    test -x /share/settle # this ruins any machine but the disposable one
    rm -rf /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/* /var/lib/apt/lists/* /var/lib/apt/extended_states
    dpkg-query -s dpkg | grep -vE '^(Pre-Depends|Depends|Breaks):' >status; cp status /var/lib/dpkg/status # a small database is quick
    printf 'deb [trusted=yes] copy:/srv/%s ./\n' test test-security >/etc/apt/sources.list
    for name in t-plain t-fixed t-overtaken t-held t-pinned t-rival t-victim t-phased; do sh publish test $name 1; done
    dpkg -i /srv/test/*.deb; apt-mark hold t-held; apt-mark auto t-overtaken; echo mine >/etc/t-fixed.conf
    for name in t-fixed t-overtaken t-held; do sh publish test-security $name 2; done
    sh publish test t-overtaken 3; sh publish test t-new 1; sh publish test t-plain 2 'Depends: t-new'
    sh publish test t-pinned 1.1; sh publish test-security t-pinned 2
    sh publish test t-rival 2 'Conflicts: t-victim'; sh publish test t-phased 2 'Phased-Update-Percentage: 0'
    echo 'APT::Machine-ID "0123456789abcdef0123456789abcdef";' >/etc/apt/apt.conf.d/id
    # apt's cache misses a change of dpkg's status that keeps its size and happens within the same second.
    echo 'Dir::Cache::pkgcache "";' >/etc/apt/apt.conf.d/no-cache
    echo 'versions() { dpkg-query -W -f "\${db:Status-Abbrev}\${Package}=\${Version}\n" | sed -n "s/^.i t-//p" | xargs; }' >versions
    apt-get update
  resources: |
    - upgrade: [security: {}]
    - package: [t-pinned: {ensure: "1*"}]
  shows: [t-fixed 1 -> 2, t-overtaken 1 -> 3, "apt keeps back t-held:"]
  rights: root
  waives: {edit: it reads no file of the project, secret: it has no secret, pruned: it creates no object}
  verify: |
    . ./versions; test "$(versions)" = 'fixed=2 held=1 overtaken=3 phased=1 pinned=1.1 plain=1 rival=1 victim=1'
    test "$(cat /etc/t-fixed.conf)" = mine; test "$(apt-mark showauto)" = t-overtaken
  drift: dpkg -i /srv/test/t-overtaken_1.deb
  then:
    # The output is read after the upgrade, also when only the update of the index brings a kernel.
    - do: |
        settle apply reboot.yaml; test ! -e rebooted
        mkdir -p build/boot; touch build/boot/vmlinuz-9; sh publish test-security t-fixed 2.1; rm -r build/boot
        rm /var/cache/settle-apt-updated; settle apply --detailed-exitcode # a fresh index without a record is not updated
        touch -d yesterday /var/cache/settle-apt-updated; settle plan reboot.yaml >out
        grep 'exec#reboot .*may run' out; grep 'command: update_package_index' out
        settle apply reboot.yaml | grep 'a reboot is needed for linux-image-9'; rm rebooted /boot/vmlinuz-9
        touch /run/reboot-required; echo t-fixed >/run/reboot-required.pkgs; settle apply reboot.yaml; rm rebooted
        apt-mark manual t-overtaken; sed -i s/security/all/ settle.yaml
      shows: [+ t-new 1, t-plain 1 -> 2, apt keeps back, a reboot is needed for t-fixed]
      verify: . ./versions; test "$(versions)" = 'fixed=2.1 held=1 new=1 overtaken=3 phased=1 pinned=1.1 plain=2 rival=1 victim=1'
    # An old index is updated, which is no change. A failed update is repeated, and is unmet if it lasts.
    - {do: touch -d yesterday /var/cache/settle-apt-updated; settle plan --strict, stable: true}
    - do: |
        sh publish test t-plain 3; touch -d '13 hours ago' /var/cache/settle-apt-updated
        mv /srv/test /srv/away; test -z "$(settle apply -q)"
        rm /var/cache/settle-apt-updated; touch -d '1 hour ago' /var/cache/settle-apt-pending
        settle plan --report metrics=out | grep 'first failed 6. minutes ago'; grep -E '^settle_resource_index_age_seconds.*} 3...$' out
        touch -d '30 hours ago' /var/cache/settle-apt-updated; apt-get update || :
        settle apply -q --report metrics=metrics >out && exit 1; grep 'unmet/upgrade#all .*last succeeded 30 hours ago' out
        grep -E '^settle_resource_index_age_seconds.*upgrade#all"} 108...$' metrics
        mv /srv/away /srv/test
        settle apply --report metrics=out; grep -E '^settle_resource_index_age_seconds.*} [0-9]{1,3}$' out
      stable: true
      verify: . ./versions; versions | grep 'new=1 .*plain=3'
    - do: |
        sh publish test t-plain 4; apt-get update
        python3 -c 'import fcntl, subprocess
        lock = open("/var/lib/dpkg/lock-frontend", "w"); fcntl.lockf(lock, fcntl.LOCK_EX)
        run = subprocess.Popen(["settle", "apply", "-v"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        next(line for line in run.stdout if "waiting for another" in line)
        lock.close(); run.communicate(); exit(run.returncode)'
      stable: true
      verify: . ./versions; versions | grep plain=4
    # An upgrade that was interrupted begins with dpkg. On Debian 13, dpkg names the program that has the lock.
    - do: |
        sh publish test t-plain 4.1; apt-get update; touch /var/lib/dpkg/updates/0000; mkdir bin
        printf '%s\n' '#!/bin/sh' 'case "$*" in *--configure*) ;; *) exec /usr/bin/dpkg "$@" ;; esac; rm "$0"; ln -s /usr/bin/dpkg "$0"' \
          'echo "dpkg: error: dpkg frontend lock was locked by /usr/bin/apt process with pid 12" >&2; exit 2' >bin/dpkg
        chmod +x bin/dpkg; PATH=$PWD/bin:$PATH settle apply -v >out 2>&1 || { cat out; exit 1; }; grep 'waiting for another' out
      stable: true
      verify: . ./versions; versions | grep plain=4.1
    # A saved plan allows that a package does a part of the upgrade, and no version that it has not shown.
    - do: |
        sed -i 's/t-pinned:/t-victim: {}, t-fixed: {ensure: latest}, &/' settle.yaml
        sh publish test t-fixed 3; sh publish test t-overtaken 4; apt-get update; settle plan --out plan.json
        sh publish test t-overtaken 5; apt-get update; settle apply --plan plan.json 2>&1 | grep 'no longer holds.*t-overtaken 3 -> 5'
        sh publish test t-fixed 4; apt-get update; settle plan --out plan.json; settle apply --plan plan.json
      stable: true
    - do: |
        sed -i 's/all: {}/all: {removals: true, autoremove: true}/' settle.yaml
        settle apply 2>&1 | grep 'would remove t-victim, which the manifest declares'
        sed -i 's/t-victim: {}, //' settle.yaml
      shows: ["- t-victim 1", "- t-new 1"]
      verify: . ./versions; test "$(versions)" = 'fixed=4 held=1 overtaken=5 phased=1 pinned=1.1 plain=4.1 rival=2'
    # A removal comes after the upgrade, and leaves its dependencies to the next run.
    - do: |
        sh publish test t-app 1 'Depends: t-new'; apt-get update; apt-get -y install t-app
        sed -i 's/t-pinned:/t-app: {ensure: absent}, &/' settle.yaml; settle apply
      shows: ["- t-new 1"]
    # Without a security suite, security is unmet.
    - do: |
        cp /etc/apt/sources.list sources; sed -i /test-security/d /etc/apt/sources.list
        settle plan reboot.yaml >out || :; cp sources /etc/apt/sources.list
        grep 'unmet/upgrade#security .*no security suite' out
      stable: true
    - {do: sed -i s/all:/everything:/ settle.yaml, refused: all or security}

- name: two upgrades
  resources: |
    - upgrade: [all: {}, security: {}]
  conflict: [upgrade#all, upgrade#security]
