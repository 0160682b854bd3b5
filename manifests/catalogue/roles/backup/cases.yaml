- name: a file and a dump are restored after the role has left
  packages: restic ca-certificates openssh-client
  setup: |
    mkdir "it's 100%"
    echo order | tee "it's 100%/kept" "it's 100%/cache" >"it's 100%/old.sql"
    ln -s "it's 100%" link
  resources: |
    - backup:
        - case:
            repository: "@DIR@/link/repository"
            on_root_filesystem: true
            password: a'b "c" $d correct-horse
            paths: ["@DIR@/link"]
            exclude: ["*.sql", "@DIR@/link/[ck]*", "!@DIR@/link/kept"]
            dumps: {app.sql: "printf '%s\\n' row | cat"}
            on_success: touch @DIR@/succeeded
  may_run: [service#job-backup-case.timer]
  secret: correct-horse
  verify: |
    systemctl is-active job-backup-case.timer
    test -e succeeded || systemctl start job-backup-case
    test -e succeeded
  pruned: |
    test -z "$(find /etc/default /etc/systemd/system /usr/local/sbin -name '*-case*')"
    RESTIC_PASSWORD="a'b \"c\" \$d correct-horse" restic --no-cache -r link/repository restore latest --target restored
    test "$(ls "restored@DIR@/it's 100%")" = kept
    grep -x row restored/var/lib/backup-case/dumps/app.sql
