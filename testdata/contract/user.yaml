- name: a user with its group, home and files
  machine: true
  setup: useradd former && groupadd svc
  resources: |
    - file:
        - /home/una: {ensure: directory, mode: "0711"}
        - /home/una/app: {ensure: directory, owner: una, group: una}
        - /home/una/app/notes: {content: "hello\n", owner: una, group: crew}
    - user:
        - una:
            groups: [crew]
            password: $6$salt$EEXGAjibyFMeVKZQ.hqu21bZxtPAcDsUycKljM8jLB3WNLnS6rQvoVxQYYXX132xHBSnvrJvxwgAJs3leXs5p/
            ssh_keys: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX a@test"]
        - former: {groups: [crew]}
        - svc: {system: true}
    - group: [crew: {}]
  shows: ["+key ssh-ed25519 SHA256:", "+hello"]
  rights: changing users needs root
  secret: EEXGAjibyFMeVKZQ.hqu21bZxtPAcDsUycKljM8jLB3WNLnS6rQvoVxQYYXX132xHBSnvrJvxwgAJs3leXs5p/
  verify: test "$(stat -c %U:%G /home/una/app/notes)" = una:crew && grep -q a@test /home/una/.ssh/authorized_keys
  drift: gpasswd --delete una crew
  pruned: |
    test -z "$(getent passwd una svc)$(getent group una crew)"
    getent passwd former; getent group svc; test -e /home/una/.bashrc
  then:
    - {do: "sed -i 's/system: true/system: true, comment: worker/' settle.yaml", shows: [worker], verify: getent passwd svc | grep worker}
  waives: {edit: it reads no file of the project}

- name: password ageing and a key pair
  packages: openssh-client
  shares: users
  resources: |
    - user: [ida: {password_inactive_days: 1, password_warn_days: 14, ssh_key_pair: ed25519}]
  shows: ["+private key /home/ida/.ssh/id_ed25519", "password_warn_days 14"]
  secret: b3BlbnNzaC1rZXktdjE # the start of every private key
  verify: getent shadow ida | grep ':14:1:' && ssh-keygen -yf /home/ida/.ssh/id_ed25519 | cmp - /home/ida/.ssh/id_ed25519.pub
  drift: chage -W 7 ida && rm /home/ida/.ssh/id_ed25519.pub
  then:
    - do: | # shadow 4.20 has no minimum age
        echo '- user: [ida: {password_min_days: 2}]' >minimum.yaml
        if chage --help | grep -e --mindays; then
          settle apply --no-state minimum.yaml; getent shadow ida | cut -d: -f4 | grep -x 2
        else
          settle apply --no-state minimum.yaml | tr -s ' \n' ' ' | grep 'chage has no --mindays'
        fi
      stable: true
  pruned: test -z "$(getent passwd ida)" && test -s /home/ida/.ssh/id_ed25519

- name: a user that was made by hand
  packages: openssh-client
  shares: users
  resources: |
    - user: [joe: {password_warn_days: 14, ssh_key_pair: ed25519}]
  by_hand: useradd -m joe && chage -W 14 joe && runuser -u joe -- ssh-keygen -q -t ed25519 -N '' -C by-hand -f /home/joe/.ssh/id_ed25519
  verify: grep by-hand /home/joe/.ssh/id_ed25519.pub
  drift: chage -W 7 joe

- name: one user twice
  resources: |
    - user:
        - una: {}
        - former una: {user: una, ensure: absent}
  conflict: [user#una, user#former una]

- name: a line among the keys of a user
  resources: |
    - user: [una: {ssh_keys: []}]
    - line: [key: {path: /home/una/.ssh/authorized_keys, line: text}]
  conflict: [user#una, line#key]
