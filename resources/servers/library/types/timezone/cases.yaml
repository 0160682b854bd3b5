- name: a zone
  machine: true
  shares: settings
  packages: tzdata
  setup: ln -sf /usr/share/zoneinfo/Etc/UTC /etc/localtime; echo Etc/UTC >/etc/timezone
  resources: |
    - timezone: [Asia/Tokyo: {}]
  shows: [Etc/UTC → Asia/Tokyo]
  rights: root
  waives: {edit: it reads no file of the project, secret: a zone is no secret, pruned: the last step shows that it stays}
  verify: test "$(date +%z) $(cat /etc/timezone)" = '+0900 Asia/Tokyo'
  undone: test "$(date +%z) $(cat /etc/timezone)" = '+0000 Etc/UTC'
  drift: ln -sf /usr/share/zoneinfo/Europe/Paris /etc/localtime
  then:
    - {do: echo Etc/UTC >/etc/timezone, shows: [/etc/timezone has Etc/UTC]}
    - {do: "sed -i s,Asia/Tokyo,Europe/tokyo, settle.yaml", refused: "did you mean Asia/Tokyo?"}
    - {do: "sed -i s,Europe/tokyo,Europe, settle.yaml", refused: has no zone Europe}
    - resources: |
        - timezone: [Etc/GMT+3: {}]
      verify: test "$(date +%z)" = -0300
    - {resources: "- timezone: [UTC: {}]", do: ln -sf /usr/share/zoneinfo/Etc/UTC /etc/localtime; echo Etc/UTC >/etc/timezone, stable: true, verify: test "$(date +%z)" = +0000}
    - {resources: "  []", do: settle apply --prune, stable: true}

- name: two zones
  resources: |
    - timezone: [UTC: {}, Asia/Tokyo: {}]
  conflict: [timezone#UTC, timezone#Asia/Tokyo]

- name: a zone that was set by hand
  machine: true
  shares: settings
  resources: |
    - timezone: [Asia/Tokyo: {}]
  packages: tzdata
  by_hand: ln -sf ../usr/share/zoneinfo/Asia/Tokyo /etc/localtime; echo Asia/Tokyo >/etc/timezone
