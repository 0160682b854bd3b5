- name: a version has its text unchanged, and shares a directory
  edition: 3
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
