- name: blocks and a line in one file
  setup: printf 'first\nlast\n' >hosts
  resources: |
    - block:
        - backends: {path: hosts, content: "a\nb\n", insert_before: ^last}
        - caches: {path: hosts, content: c, comment: ";"}
    - line: [a: {path: hosts, line: a, insert_after: ^first}]
  shows: ["+# BEGIN settle: backends", "+; END settle: caches"]
  rights: permission denied
  verify: test "$(grep -v settle hosts | xargs)" = "first a a b last c"
  drift: sed -i s/^b$/other/ hosts
  pruned: printf 'first\nlast\n' | cmp - hosts
  then:
    - {do: "sed -i 's/content: c,/content: d,/' settle.yaml", shows: [-c, +d], verify: grep -x d hosts}
  waives: {edit: it reads no file of the project}

- name: a sensitive block
  resources: |
    - block: [keys: {path: keys, create: true, content: hunter2-of-the-block, sensitive: true}]
  secret: hunter2-of-the-block
  verify: test "$(stat -c %a keys)" = 600
  pruned: test ! -e keys

- name: a block in an absent file
  resources: |
    - file: [x: {path: x, ensure: absent}]
    - block: [a: {path: x, content: more}]
  conflict: [file#x, block#a]

- name: a block that was written by hand
  by_hand: "printf 'first\\n# BEGIN settle: backends\\na\\n# END settle: backends\\nlast\\n' >hosts"
  resources: "- block: [backends: {path: hosts, content: a}]"

- name: a block with the marker of Ansible
  setup: echo first >hosts
  resources: |
    - block: [backends: {path: hosts, content: "a\nb\n", marker: "# {mark} ANSIBLE MANAGED BLOCK"}]
  verify: printf 'first\n# BEGIN ANSIBLE MANAGED BLOCK\na\nb\n# END ANSIBLE MANAGED BLOCK\n' | cmp - hosts
  drift: sed -i s/^b$/other/ hosts
  pruned: echo first | cmp - hosts

- name: a block that Ansible has written
  by_hand: "printf '<!-- BEGIN a -->\\na\\n<!-- END a -->\\n' >page"
  resources: |
    - block: [a: {path: page, content: a, marker: "<!-- {mark} a -->"}]
