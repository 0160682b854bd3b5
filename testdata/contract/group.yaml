- name: a group with a file
  machine: true
  shares: group
  resources: |
    - file: [/srv/shared: {ensure: directory, group: crew}]
    - group:
        - crew: {gid: 4100}
        - adm: {}
  rights: changing groups needs root
  verify: test "$(stat -c %G:%g /srv/shared)" = crew:4100
  drift: groupmod --gid 4101 crew
  pruned: test -z "$(getent group crew)" && getent group adm
  then:
    - {do: sed -i s/4100/4102/ settle.yaml, shows: [4100 → 4102], verify: getent group crew | grep 4102}
  waives: {edit: it reads no file of the project, secret: it has no secret property}

- name: a group that someone else has joined
  machine: true
  resources: |
    - group: [joined: {gid: 4200}, alone: {}]
  drift: groupmod --gid 4290 joined; usermod --append --groups joined daemon
  pruned: test -z "$(getent group alone)" && getent group joined

- name: one group twice
  resources: |
    - group:
        - crew: {}
        - former crew: {group: crew, ensure: absent}
  conflict: [group#crew, group#former crew]

- name: one gid twice
  resources: |
    - group:
        - a: {gid: 4100}
        - b: {gid: 4100}
  conflict: [group#a, group#b]

- name: a group that was made by hand
  machine: true
  shares: group
  by_hand: groupadd --gid 4300 handmade
  resources: "- group: [handmade: {gid: 4300}]"
