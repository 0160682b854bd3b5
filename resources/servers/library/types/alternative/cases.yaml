- name: a choice, and a program that is added
  machine: true
  shares: settings
  setup: |
    printf '#!/bin/sh\necho "$@"\n' >/opt/echo; chmod 755 /opt/echo # that of uutils refuses another name
    update-alternatives --install /usr/local/bin/say say /bin/true 90
    update-alternatives --install /usr/local/bin/say say /opt/echo 10 --slave '/usr/local/bin/say too' say2 /bin/sh
    cp /opt/echo '/opt/it'\''s 100% $own'
  resources: |
    - alternative:
        - say: {path: /opt/echo}
        - own: {path: "/opt/it's 100% $own", link: /usr/local/bin/own, priority: 7}
  shows: [the automatic choice is /bin/true]
  rights: root
  waives: {conflict: its name is its identity, edit: it reads no file of the project, secret: a path is no secret}
  verify: test "$(/usr/local/bin/say a)$(/usr/local/bin/own b)" = ab
  undone: test /usr/local/bin/say -ef /bin/true && test ! -L /usr/local/bin/own
  drift: update-alternatives --set say /bin/true
  then:
    - {do: ln -sf /bin/true /usr/local/bin/say, shows: [does not lead to /etc/alternatives/say]}
    - {do: "sed -i 's/priority: 7/priority: 8/' settle.yaml", shows: [priority 7 → 8]}
    - {do: "sed -i s,/opt/echo,/bin/cat, settle.yaml", refused: /bin/cat is no choice for say}
    - {do: "sed -i s,/bin/cat,/opt/echo, settle.yaml", stable: true}
    - do: "sed -i 's,/opt/echo,&\\, link: /usr/local/bin/say\\, priority: 95,' settle.yaml"
      shows: [priority 10 → 95]
      verify: test '/usr/local/bin/say too' -ef /bin/sh
    - {do: sed -i s/95/99/ settle.yaml, shows: [priority 95 → 99], undone: update-alternatives --display say | grep 'priority 95'}
  pruned: test "$(readlink /etc/alternatives/say)" = /bin/true

- name: a choice that was made by hand
  machine: true
  shares: settings
  resources: |
    - alternative: [chosen: {path: /bin/echo, link: /usr/local/bin/chosen, priority: 7}]
  by_hand: |
    update-alternatives --install /usr/local/bin/chosen chosen /bin/echo 7
    update-alternatives --set chosen /bin/echo
