- name: rotated keys among hashed and shared lines
  packages: openssh-client
  shares: keys
  setup: |
    old='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9'
    echo "git.example.org $old" >hosts
    echo 'git.example.org ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBFMsUL06ITj8rEk63wzr1ny+aoUjydbk7e0Y80pcqVZpD4YixRH/HcNGPLPg01XK8F7ZTA0zPoF0qj24nnFtRZ8=' >>hosts
    ssh-keygen -Hf hosts
    printf '%s\n%s\n%s' "@cert-authority git.example.org $old" "[db]:2222,192.0.2.7 $old" "db $old" >>hosts
  resources: |
    - known_host:
        - Git.example.org: {path: "@DIR@/hosts", key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIN9+cOUCFUT0g0u+5kqeN4n+vEvoFHDfYpytbdsDMgpc}
        - "[db]:2222":
            path: "@DIR@/hosts"
            hash: true
            key: |
              # db:2222 SSH-2.0-OpenSSH_9.2
              [db]:2222 ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIN9+cOUCFUT0g0u+5kqeN4n+vEvoFHDfYpytbdsDMgpc
  rights: only root may
  waives: {edit: it reads no file of the project, secret: it takes only public keys}
  shows: ["-key ssh-ed25519 SHA256:", (hashed name)]
  verify: |
    new='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIN9+cOUCFUT0g0u+5kqeN4n+vEvoFHDfYpytbdsDMgpc'
    ssh-keygen -F git.example.org -f hosts | grep -F "$new"
    ssh-keygen -F '[db]:2222' -f hosts | grep '^|1|' | grep -F "$new"
    test "$(wc -l <hosts)" = 6
  undone: |
    test "$(grep -cF 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9' hosts) $(wc -l <hosts)" = '5 6'
  drift: echo 'git.example.org ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGsjwNXzXRsR+baD8LCmFzVd6xEnfZGuCR05nGVbh5QN' >>hosts
  pruned: test "$(cut -c 1-3 hosts | xargs)" = '|1| @ce 192 db'

- name: for all users, for a new user, and a host that goes
  packages: openssh-client
  shares: keys
  resources: |
    - known_host:
        - "*.example.net": {key: "@cert-authority *.example.net ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9"}
        - backup: {user: max, key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9}
    - user: [max: {}]
  may_run: [known_host#backup]
  verify: |
    runuser -u max -- ssh-keygen -F backup
    runuser -u max -- ssh-keygen -F a.example.net -f /etc/ssh/ssh_known_hosts
  then:
    - resources: |
        - known_host: [backup: {user: max, ensure: absent}]
      verify: test ! -s ~max/.ssh/known_hosts
      undone: runuser -u max -- ssh-keygen -F backup

- name: a host that ssh has added
  packages: openssh-client
  shares: keys
  resources: |
    - known_host: [web: {path: "@DIR@/hosts", key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9 root@web}]
  by_hand: echo 'web ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9' >hosts; ssh-keygen -Hf hosts

- name: in a file with a declared content
  resources: |
    - file: [/etc/ssh/ssh_known_hosts: {content: ""}]
    - known_host: [web: {key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9}]
  conflict: [file#/etc/ssh/ssh_known_hosts, known_host#web]
