description: |
  a timer that fetches the project from git, and applies it as this host

  Whoever can move the ref becomes root on the host, and the host can read the whole repository. The manifest needs
  "name" and "hosts". Commit the file of facts, and encrypt secrets for the host's key, /etc/ssh/ssh_host_ed25519_key.pub.

  A commit that a person has applied stands until a pull has once found it in the ref, and pulls wait until then.
  From then on the ref wins, wherever it moves.

  An apply that changes the settings of the role fails unless the repository answers. If a pull has made that change,
  settle undoes it. A pull does not fetch the files of Git LFS, and runs no filter such as git-crypt.

  "systemctl start job-settle-pull-NAME" pulls now, and "journalctl -u job-settle-pull-NAME" shows the runs.
  When the fetch fails, nothing is applied. "settle status" says so at once, and after two hours it is a fault
  for "settle check". The checkout is /var/lib/settle-pull/NAME. Each pull discards edits of its files, but keeps
  files that git does not track. If git finds the checkout damaged, delete it. Pruning keeps it.

  The role runs on Debian 12 and 13. It does not support the RHEL family.
example: |
  - pull:
      - site: {url: "https://git.example.org/site.git", ref: deployed}
vars:
  url: {type: string, required: true, pattern: '^[^-\s].*$', description: "the repository, as git clone takes it"}
  ref:
    type: string
    required: true
    pattern: '^\w[^\s*?:~^\[\\]*$'
    description: |
      the branch or tag to follow. Choose one that you move after an apply has ended well

      A pull refuses a name that is both a branch and a tag. With refs/heads/NAME, it never follows a tag.
  manifest: {default: settle.yaml, pattern: '^[^/\n].*$', description: the path of the manifest in the repository}
  schedule: {default: "*:0/30", description: "when the host pulls, as OnCalendar of systemd takes it"}
  random_delay: {default: 5m, description: each pull waits for a random time up to this one}
  username: {type: string, default: git, pattern: '^.+$', description: the login for password}
  password: {type: string, secret: true, description: a token for https that may read the repository}
  key:
    type: string
    secret: true
    description: the text of a private key for ssh that may read the repository; by default ssh uses the keys of root
  host_key:
    type: list
    pattern: '^(ssh|ecdsa|sk)-\S+ AAAA[A-Za-z0-9+/=]+( .*)?$'
    description: the public keys of the ssh server, such as "ssh-ed25519 AAAA…"; by default ssh reads its known hosts
  program:
    default: /var/lib/settle-ssh/settle
    pattern: '^/.+$'
    description: >-
      the settle program. The default is the program of the last apply over ssh.
      If the host has the package instead, write /usr/bin/settle
  skip_lfs:
    default: false
    description: >-
      true says that the manifest uses none of the repository's files in Git LFS.
      By default, such a file stops each pull
  arguments:
    type: list
    default: []
    verbatim: true
    description: more words for settle apply, such as [--hosts, production.yaml] or [--identity, /root/age.key]
  ensure: {enum: [present], description: "to remove the timer, delete it from the manifest and prune"}
check:
  - {that: 'host.family not in ["rhel", "suse"]', message: the role pull supports only Debian}
  - that: var.name matches "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
    message: the name becomes part of a unit's name, so use only letters, digits, "_", "." and "-"
  - that: not (var.url matches "^https?://[^/]*@")
    message: git would show and store a token in url, so move what stands before @ to username and password
  - that: not (var.url matches "^(?i)(http|git|ftp)://")
    message: anyone on the network could change what the host applies as root, so use https or ssh
parallel_checks: true
checks:
  program: ["${var.program}", version]
  # pull.sh leaves the checksum of the settings that it has refused in a pull.
  settings:
    shell: [/bin/bash, -euo, pipefail, -c]
    command: |
      test -e /run/settle-pull-${var.name}.refused || exit 0
      if cat /etc/settle-pull/${var.name}.* | sha256sum | cmp -s - /run/settle-pull-${var.name}.refused; then
        echo the new settings would end the pulls
        exit 1
      fi
    patience: 0
resources:
  - package: [git, openssh-client, ca-certificates]
  - file:
      - /etc/settle-pull: {ensure: directory, mode: "0700"}
      - key:
          when: var.key != nil
          path: /etc/settle-pull/${var.name}.key
          jinja: key.j2
          mode: "0600"
          notify: &ask pull#${var.name}
      - password:
          when: var.password != nil
          path: /etc/settle-pull/${var.name}.password
          content: ${var.password}
          mode: "0600"
          notify: *ask
      - hosts:
          when: var.host_key != nil
          path: /etc/settle-pull/${var.name}.hosts
          content: "* ${join(var.host_key, '\\n* ')}\n"
          mode: "0600"
          notify: *ask
      - script:
          path: /etc/settle-pull/${var.name}.sh
          jinja: pull.sh.j2
          mode: "0700"
          require: [package#git, file#key, file#password, file#hosts]
          notify: *ask
      - directory: {path: "/etc/systemd/system/job-settle-pull-${var.name}.service.d", ensure: directory, mode: "0755"}
      - options:
          path: /etc/systemd/system/job-settle-pull-${var.name}.service.d/pull.conf
          mode: "0644"
          content: |
            [Service]
            # An early pull does no harm, and settle status would miss the run of a skipped start.
            UnsetEnvironment=TRIGGER_UNIT
            # Another apply is running, the host is paused, or the pull waits for a commit.
            SuccessExitStatus=75
            # As over ssh, a process that a command leaves running outlives the run.
            KillMode=process
            # settle check tells of an apply that has failed. So for the alert of the job, the pull has worked.
            ExecStopPost=-/bin/sh -c 'test "$$EXIT_STATUS" != 1 || touch /var/lib/settle-job/settle-pull-${var.name}/success'
  - job:
      # By the prefix of its name, settle status knows the timer before its first run.
      - settle-pull-${var.name}:
          command: ["/etc/settle-pull/${var.name}.sh"]
          schedule: ${var.schedule}
          random_delay: ${var.random_delay}
          time_limit: 1h
          for: 2h # a short outage
          require: [file#script, file#options]
program: pull.sh
refresh: true
prune: true
undo: true
