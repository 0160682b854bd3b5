- name: a tag
  packages: git openssh-client ca-certificates
  as: one
  files:
    hosts.yaml: "groups: {web: [one]}"
    "it's $a %n/site.yaml": |
      name: pulled
      hosts: hosts.yaml
      resources:
        - file: [pulled: {path: "@DIR@/pulled", content: "${inventory.group_names[0]}"}]
  setup: |
    ln -s "$(command -v settle)" program
    cd it*
    cp ../hosts.yaml .
    git init -q; git add .; git -c user.name=case -c user.email=case@example.org commit -qm first; git tag v1
  resources: |
    - pull:
        - case:
            url: "@DIR@/it's $a %n"
            ref: v1
            manifest: site.yaml
            password: token-of-the-case
            program: "@DIR@/program"
            arguments: [--no-state]
            schedule: yearly
  may_run: [service#job-settle-pull-case.timer]
  verify: |
    systemctl is-active job-settle-pull-case.timer
    rm -f pulled; systemctl start job-settle-pull-case; grep -x web pulled
  undone: test ! -e /etc/settle-pull/case.sh
  pruned: test ! -e /etc/settle-pull/case.password -a ! -e /etc/systemd/system/job-settle-pull-case.timer
