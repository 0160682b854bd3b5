- name: a locale that is generated, and a default
  machine: true
  shares: settings
  packages: locales
  setup: "printf 'LANGUAGE=en' >/etc/default/locale"
  resources: |
    - locale:
        - de_CH: {}
        - C.UTF-8: {default: true}
  rights: root
  waives: {edit: it reads no file of the project, secret: a locale is no secret}
  verify: |
    test "$(LC_ALL=de_CH date -d 2020-01-06 +%A)" = Montag
    test "$(xargs </etc/default/locale)" = 'LANGUAGE=en LANG=C.UTF-8'
    test "$(grep -c '^de_CH ' /etc/locale.gen)" = 1
  drift: sed -i 's/^de_CH/# &/' /etc/locale.gen
  then:
    - {do: sed -i s/=C.UTF-8/=POSIX/ /etc/default/locale, shows: [LANG is POSIX]}
    - {do: sed -i s/de_CH/de_XX/ settle.yaml, refused: there is no locale de_XX}
    - {do: sed -i s/de_XX/de_ch/ settle.yaml, refused: there is no locale de_ch}
    - resources: |
        - locale: [de_CH: {ensure: absent}]
      verify: "! locale -a | grep -x de_CH && ! grep ^de_CH /etc/locale.gen"
    - resources: |
        - locale: [de_CH: {default: true}]
      verify: grep -x LANG=de_CH /etc/default/locale && locale -a | grep de_CH
  kept: [locale#de_CH]

- name: two defaults
  resources: |
    - locale: [de_CH: {default: true}, fr_CH: {default: true}]
  conflict: [locale#de_CH, locale#fr_CH]
