- name: a version has its text unchanged, and shares a directory
  machine: true
  packages: git python3
  setup: |
    git init -q -b main /srv/git/notes
    cd /srv/git/notes
    mkdir uploads backend; echo seed | tee uploads/first >backend/file
    git add .; git -c user.name=ana -c user.email=ana@example.org commit -qm first; git tag 1.10
  resources: |
    - app_version:
        - case:
            url: /srv/git/notes
            ref: "1.10"
            user: daemon
            cwd: backend
            shared: [uploads, var/log]
            environment: {TEXT: "a \"b\" \\n $c `d` 'é'\nnext "}
            build: printf '%s\n' "$TEXT" "$(id -un)" >built
            command: printf '%s\n' "$TEXT" daemon | cmp - built
  verify: |
    cd /opt/settle-app/case
    (set -a; . ./version/environment; version/start)
    test "$(stat -c %a version/environment current/backend/built | xargs)" = "600 444"
    grep -x seed /var/lib/app-case/uploads/first
    test current/var/log -ef /var/lib/app-case/var/log
  drift: rm -r /opt/settle-app/case/commits
  pruned: test -z "$(find /opt/settle-app/case -name environment)"
- name: an artifact is unpacked without its top directory
  machine: true
  packages: python3
  setup: mkdir top; echo first >top/file; tar -czf web.tar.gz top
  resources: |
    - app_version:
        - packed: {file: web.tar.gz, strip: 1, user: daemon}
  shows: [(web.tar.gz)]
  verify: |
    cmp top/file /opt/settle-app/packed/current/file
    test "$(stat -c '%U %a' /opt/settle-app/packed/current/file)" = "daemon 444"
  edit: echo second >top/file; tar -czf web.tar.gz top
  drift: rm -r /opt/settle-app/packed/commits
  pruned: test ! -e /opt/settle-app/packed/version
- name: only the application reads a file into which its build has written a secret
  machine: true
  packages: python3
  setup: mkdir top; echo a-public-setting >top/page; tar -czf web.tar.gz top
  resources: |
    - app_version:
        - closed:
            file: web.tar.gz
            strip: 1
            user: daemon
            environment: {DATABASE: "postgres://shop:long%20enough-word@db/shop", PLAIN: a-public-setting}
            build: echo "$DATABASE" >'the url'; echo long enough-word >parsed; stat -c %a .. >during
            migrate: echo "$DATABASE" >cached
  verify: |
    cd /opt/settle-app/closed/current
    test "$(stat -c %a 'the url' parsed cached page ../code/.. | xargs) $(cat during)" = "400 400 400 444 755 750"
  then:
    # An earlier release has left the build readable.
    - do: rm /opt/settle-app/closed/commits/*/searched; chmod go+r /opt/settle-app/closed/current/parsed
      shows: [built files with a secret become private to daemon]
      verify: test "$(stat -c %a /opt/settle-app/closed/current/parsed)" = 400
    # The private files follow a change of user, and its undo.
    - do: "sed -i 's/user: daemon/user: bin/' settle.yaml"
      verify: runuser -u bin -- cat /opt/settle-app/closed/current/parsed
      undone: runuser -u daemon -- cat /opt/settle-app/closed/current/parsed
  edit: echo second >top/page; tar -czf web.tar.gz top
  drift: rm -r /opt/settle-app/closed/commits /opt/settle-app/closed/migrated
  pruned: test ! -e /opt/settle-app/closed/version
