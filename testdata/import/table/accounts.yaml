# The modules for accounts and keys. testdata/README.md describes the keys of a row.
- name: user
  task: {user: {name: NAME}}
  targets: {missing: "", right: useradd -m NAME}
  comment: "* in place of !"
  apart: password [!*]
- name: user without a home
  task: {user: {name: NAME}}
  targets: {different: useradd -M NAME}
  comment: /etc/skel
  apart: .*/\.profile .*| 07(55|00)\b
- name: user with all fields
  task:
    user:
      name: NAME
      uid: NUMBER
      comment: Ana
      group: adm
      groups: [mail, news]
      shell: /bin/bash
      home: DIR/h
      password: $6$salt$IxDD3jeSOb5eB1CX5LBsqZFVkJdido3OUILO5Ifz5iwMuTS4XMS130MTSuDDl3aCI6WouIL9AjRbLCelDCy.g.
      update_password: always
      move_home: false
      non_unique: false
      local: false
  targets:
    missing: ""
    right: useradd -m -u NUMBER -c Ana -g adm -G mail,news -s /bin/bash -d DIR/h -p '$6$salt$IxDD3jeSOb5eB1CX5LBsqZFVkJdido3OUILO5Ifz5iwMuTS4XMS130MTSuDDl3aCI6WouIL9AjRbLCelDCy.g.' NAME
    different: useradd -m -d DIR/h -G lp NAME
- name: user in a further group
  task: {user: {name: NAME, groups: mail, append: true, password: "*"}}
  targets: {missing: "", right: "useradd -m -p '*' -G mail,lp NAME", different: useradd -m -p '*' -G lp NAME}
- name: user in no group
  task: {user: {name: NAME, groups: ""}}
  targets: {right: useradd -m NAME, different: useradd -m -G lp NAME}
- name: user beside a group of its name
  task: {user: {name: NAME, password: "*"}}
  targets: {missing: groupadd NAME}
  comment: in place of users
  apart: (, group |:)(users|NAME)
- name: user of the system
  task: {user: {name: NAME, system: true, password: "*"}}
  targets: {missing: "", right: useradd -r -m -p '*' NAME, different: useradd -m NAME}
- name: user that gets no home
  task: {user: {name: NAME, create_home: false, password: "*"}}
  targets: {missing: "", right: useradd -M -p '*' NAME}
- name: user with a missing shell
  task: {user: {name: NAME, shell: /bin/missing, password: "*"}}
  targets: {missing: ""}
  comment: refuses a shell
  apart: .+
- name: user whose password expires
  task: {user: {name: NAME, password_expire_max: 90, password_expire_min: 2, password: "*"}}
  targets: {missing: "", right: useradd -m -p '*' NAME; chage -m 2 -M 90 NAME, different: useradd -m -p '*' NAME}
- name: user with a key
  task: {user: {name: NAME, generate_ssh_key: true, ssh_key_type: ed25519, password: "*"}}
  targets:
    missing: ""
    right: useradd -m -p '*' NAME; folder /home/NAME/.ssh 700 NAME:; runuser -u NAME -- ssh-keygen -qN '' -t ed25519 -f /home/NAME/.ssh/id_ed25519
    different: useradd -m -p '*' NAME
- name: user whose key is replaced
  task: {user: {name: NAME, generate_ssh_key: true, force: true}}
  decision: new key in each run
- name: user that is absent
  task: {user: {name: NAME, state: absent}}
  targets: {right: "", different: useradd -m NAME}
- name: user that is removed
  task: {user: {name: NAME, state: absent, remove: true, force: true}}
  targets: {right: "", different: useradd -m NAME}

- name: group
  task: {group: {name: NAME, gid: NUMBER, local: false, non_unique: false}}
  targets: {missing: "", right: groupadd -g NUMBER NAME, different: groupadd NAME}
- name: group of the system
  task: {group: {name: NAME, system: true}}
  targets: {missing: "", right: groupadd -r NAME, different: groupadd NAME}
- name: group that is absent
  task: {group: {name: NAME, state: absent}}
  targets: {right: "", different: groupadd NAME, primary: useradd -M NAME}

- name: key
  task: {authorized_key: {user: NAME, key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl ana, exclusive: false, manage_dir: true, follow: false}}
  silent: true
  before: &account useradd -m -d DIR/h NAME; keys() { folder h/.ssh 700 NAME:; put h/.ssh/authorized_keys "$1" 600 NAME:; }
  targets: &keys
    missing: ""
    right: keys 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl ana\n'
    different: keys '# note\nssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL1xcy6SudnbA2gSLttyqoKDMk+s112+iK+QrJWIHAsU ben\n'
    options: keys 'no-pty ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl ana\nssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL1xcy6SudnbA2gSLttyqoKDMk+s112+iK+QrJWIHAsU ben\n'
- name: key with another comment
  task: {authorized_key: {user: NAME, key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl ana}}
  before: *account
  targets: {different: keys 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl old\n'}
  silent: true
- name: key with a handler and no comment
  task: {authorized_key: {user: NAME, key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl}}
  decision: only the comment
- name: key in an open file
  task: {authorized_key: {user: NAME, key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl ana}}
  before: *account
  targets: {different: keys ''; chmod go+rX h/.ssh h/.ssh/*}
  silent: true
  comment: keeps the modes
  apart: ' 0[67][045][045] '
- name: key with options and a comment
  task: {authorized_key: {user: NAME, key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl other, key_options: 'no-pty,from="192.0.2.1"', comment: ana}}
  before: *account
  targets: {missing: "", right: "keys 'no-pty,from=\"192.0.2.1\" ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl ana\\n'", different: keys 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl old\n'}
- name: key that is absent
  task: {authorized_key: {user: NAME, key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl, state: absent}}
  before: *account
  targets: *keys
- name: key in another file
  task: {authorized_key: {user: daemon, key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl ana, path: DIR/d/keys}}
  targets: {missing: mkdir d}
  decision: gives the file

- name: known host
  task: {known_hosts: {name: git.example.org, key: git.example.org ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl, path: DIR/hosts}}
  targets: &hosts
    missing: ""
    right: put hosts 'git.example.org ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl\n'
    different: put hosts 'git.example.org ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL1xcy6SudnbA2gSLttyqoKDMk+s112+iK+QrJWIHAsU\nother ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL1xcy6SudnbA2gSLttyqoKDMk+s112+iK+QrJWIHAsU\n' 600
- name: known host with a hash
  task: {known_hosts: {name: git.example.org, key: git.example.org ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl, path: DIR/hosts, hash_host: true}}
  targets: *hosts
- name: known host that is absent
  task: {known_hosts: {name: git.example.org, path: DIR/hosts, state: absent}}
  targets: *hosts
  comment: with .old
  apart: ^hosts\.old .*
