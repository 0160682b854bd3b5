# A project's own type that is made of resources.
- name: two instances that share a directory
  files: &folder
    types/site/type.yaml: |
      vars:
        port: 80
        token: {default: none-at-all, secret: true}
      resources:
        - file:
            - sites: {path: "@DIR@/sites", ensure: directory}
            - conf: {path: "@DIR@/sites/${var.name}", jinja: site.j2, notify: exec#reload}
        - exec:
            - reload: {command: [touch, "@DIR@/reloaded-${var.name}"], refreshonly: true}
    types/site/templates/site.j2: "port={{ port }}\ntoken={{ token }}\n"
  resources: |
    - site:
        - blog: {}
        - shop: {port: 81, token: hunter2-of-the-site}
  shows: [+port=81]
  rights: permission denied
  secret: hunter2-of-the-site
  edit: echo '# edited' >>types/site/templates/site.j2
  verify: grep -x port=81 sites/shop && test -e reloaded-blog
  drift: echo port=9 >sites/blog
  then:
    - do: sed -i 's/81/82/' settle.yaml; rm reloaded-*
      shows: [+port=82]
      verify: grep -x port=82 sites/shop && test "$(echo reloaded-*)" = reloaded-shop
  pruned: test ! -e sites

- name: a file of an instance
  files: *folder
  resources: |
    - site: [blog: {}]
    - line: [more: {path: sites/blog, line: more}]
  conflict: [line#more, "file#@DIR@/sites/blog"]

- name: a site that was made by hand
  files: *folder
  by_hand: mkdir sites; printf 'port=80\ntoken=none-at-all\n' >sites/blog; chmod 600 sites/blog
  resources: "- site: [blog: {}]"
  verify: test ! -e reloaded-blog
