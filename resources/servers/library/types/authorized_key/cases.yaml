# A key is the same under any comment, and is recorded on its own, so it can move between resources. Pruning leaves a key that another resource or
# manifest declares. Resources may share a key if their options agree, but not the very same set of keys for one user.
- name: keys beside those of the user
  machine: true
  shares: keys
  setup: |
    useradd -m kim; install -d -m 700 -o kim ~kim/.ssh; install -m 640 -o kim -g kim /dev/null ~kim/.ssh/authorized_keys
    ln -s ~kim/.ssh/authorized_keys keys
    printf '# ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIN9+cOUCFUT0g0u+5kqeN4n+vEvoFHDfYpytbdsDMgpc caf\351\r\n' >keys
    printf 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9 own' >>keys
    (cat keys; echo) >before
  resources: |
    - authorized_key:
        - team:
            user: kim
            key: |
              # the team
              ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9 another comment

              command="echo \"a  b\" \n $(id)" ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIN9+cOUCFUT0g0u+5kqeN4n+vEvoFHDfYpytbdsDMgpc ben
  rights: only root may
  waives: {edit: it reads no file of the project, secret: it takes only public keys}
  shows: ["ssh-ed25519 SHA256:"]
  verify: |
    head -n 2 keys | cmp - before; test "$(wc -l <keys) $(stat -Lc %U:%a keys)" = '3 kim:640'
    grep -F 'command="echo \"a  b\" \n $(id)" ssh-' keys
  undone: cmp keys before
  drift: tail -n 1 keys | sed 's/.*" //' >copy; cat copy >>keys
  then:
    - {do: "sed -i 's/ ben$/ ben@laptop/' settle.yaml", stable: true}
    - do: cp keys two
      resources: |
        - authorized_key:
            - team:
                user: kim
                options: [restrict, 'from="192.0.2.7,192.0.2.8"']
                comment: of the team
                key:
                  - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9
                  - "\uFEFFpty ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGsjwNXzXRsR+baD8LCmFzVd6xEnfZGuCR05nGVbh5QN\r\n"
      verify: test "$(grep -ac '^restrict,from="192.0.2.7,192.0.2.8"\(,pty\)\? ssh-.* of the team$' keys)" = 2
      undone: test "$(sort keys)" = "$(sort two)"
  pruned: head -n 1 before | cmp - keys # a declared key goes, even if it was there before

- name: a new user, a key of two resources, and a file of root
  machine: true
  shares: keys
  resources: |
    - authorized_key:
        - one: {user: lou, key: &key ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9}
        - two: {user: lou, key: [*key, ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIN9+cOUCFUT0g0u+5kqeN4n+vEvoFHDfYpytbdsDMgpc]}
        - central: {user: lou, key: *key, path: "@DIR@/central/lou", sensitive: true}
        - leaver: {user: gone, key: *key, ensure: absent}
    - user: [lou: {home: /srv/lou}]
  may_run: ["*"]
  verify: |
    test "$(stat -c %U:%a ~lou/.ssh ~lou/.ssh/authorized_keys central/lou | xargs)" = 'lou:700 lou:600 root:644'
    test "$(wc -l <~lou/.ssh/authorized_keys)" = 2
  then:
    - do: rm ~lou/.ssh/authorized_keys
    - do: "sed -i 's/two: {/&options: restrict, /' settle.yaml"
      refused: with other options
    - do: "sed -i 's/options: restrict, //' settle.yaml; mv ~lou/.ssh ~lou/real; mkdir of-root; ln -s @DIR@/of-root ~lou/.ssh"
      refused: refusing to follow /srv/lou/.ssh
      verify: test ! -f of-root && test ! -e of-root/authorized_keys
    - do: rmdir of-root; rm ~lou/.ssh; install -d -o lou ~lou/.ssh; ln -s @DIR@/of-root ~lou/.ssh/authorized_keys
      refused: refusing to follow /srv/lou/.ssh/authorized_keys
    - do: install -m 600 /dev/null ~lou/private; ln -f ~lou/private ~lou/.ssh/authorized_keys
      refused: cannot read authorized_keys
    - do: "rm -r ~lou/.ssh; mv ~lou/real ~lou/.ssh; sed -i '/- two:/d; s|one: {|&unless: id, |' settle.yaml; settle apply --prune"
      stable: true
      verify: test "$(wc -l <~lou/.ssh/authorized_keys)" = 1

- name: a key that another tool has written
  machine: true
  shares: keys
  resources: |
    - authorized_key: [old: {user: root, path: "@DIR@/keys", options: no-pty, key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9 new}]
  by_hand: printf '  no-pty\tssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9 old\r\n' >real; ln -s real keys

- name: beside ssh_keys
  resources: |
    - user: [kim: {home: /srv/kim, ssh_keys: []}]
    - authorized_key: [one: {user: kim, key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFWa6tCCZNV5XTkJcYzdBavUlXLoT+VVkO7zGoigj9/9}]
  conflict: [user#kim, authorized_key#one]
