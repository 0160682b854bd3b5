- name: a name
  machine: true
  shares: settings
  setup: hostname old; echo old >/etc/hostname
  resources: |
    - hostname: [web1.example.test: {}]
  shows: [old → web1.example.test]
  rights: root
  waives: {edit: it reads no file of the project, secret: a name is no secret, pruned: the last step shows that it stays}
  verify: test "$(uname -n) $(cat /etc/hostname)" = 'web1.example.test web1.example.test'
  undone: test "$(uname -n) $(cat /etc/hostname)" = 'old old'
  drift: hostname other
  then:
    - {do: echo other >/etc/hostname, shows: [/etc/hostname has other], undone: grep -x other /etc/hostname}
    - {do: sed -i s/web1/web_1/ settle.yaml, refused: a host name has at most}
    - {resources: "  []", do: settle apply --prune, stable: true}

- name: two names
  resources: |
    - hostname: [a: {}, b: {}]
  conflict: [hostname#a, hostname#b]

- name: a name that was set by hand
  machine: true
  shares: settings
  resources: |
    - hostname: [web1.example.test: {}]
  by_hand: hostname web1.example.test; printf '# by hand\nweb1.example.test' >/etc/hostname
