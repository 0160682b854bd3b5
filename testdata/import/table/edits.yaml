# The modules that edit a part of a file. testdata/README.md describes the keys of a row.
- name: line
  task: {lineinfile: {path: DIR/f, line: b=2}}
  targets: &lines
    missing: ""
    right: put f 'a=1\nb=2\nc=1\n'
    different: put f 'a=1\nb=1\nc=1\n' 600 bin
- name: line with a pattern
  task: {lineinfile: {path: DIR/f, line: b=2, regexp: "^#?b="}}
  targets:
    <<: *lines
    several: put f '#b=0\nb=1\nb=3\n'
    right before another: put f 'b=2\nb=1\n'
    no match: put f 'a=1'
    link: put t 'b=1\n'; ln -s t f
- name: line with a pattern that does not find it
  task: {lineinfile: {path: DIR/f, line: b=2, regexp: "^#b="}}
  targets: {right: put f 'b=2\n', different: put f '#b=1\n'}
- name: line beside a match
  task: {lineinfile: {path: DIR/f, line: b=2, regexp: "^#b="}}
  targets: {right: put f '#b=1\nb=2\n'}
  comment: a second time
  apart: ^handler|"(#b=1|b=2)
- name: line with the first match
  task: {lineinfile: {path: DIR/f, line: b=2, search_string: b=, firstmatch: true}}
  targets: {<<: *lines, several: put f 'b=1\nb=3\n'}
- name: line that creates its file
  task: {lineinfile: {path: DIR/d/e/f, line: b=2, create: true}}
  targets: {missing: "", right: mkdir -p d/e; put d/e/f 'b=2\n', different: folder d/e 700 bin; put d/e/f 'a=1\n'}
- name: line with attributes
  task: {lineinfile: {path: DIR/f, line: b=2, create: true, owner: daemon, group: adm, mode: "0640", validate: grep -q b %s, backup: true}}
  targets: *lines
  comment: settle restore
  apart: &backup ^BACKUP
- name: line that is not valid
  task: {lineinfile: {path: DIR/f, line: b=2, mode: "0644", validate: grep -q x %s}}
  targets: *lines
- name: line after another
  task: {lineinfile: {path: DIR/f, line: b=2, insertafter: ^a}}
  targets: &places
    right: put f 'b=2\na=1\n'
    several: put f 'x=1\na=1\na=2\nc=1\n'
    no match: put f 'c=1\n'
- name: line before the first match
  task: {lineinfile: {path: DIR/f, line: b=2, insertbefore: ^a, firstmatch: true}}
  targets: *places
- name: line before the last match
  task: {lineinfile: {path: DIR/f, line: b=2, insertbefore: ^a}}
  targets: {several: put f 'a=1\na=2\n'}
  decision: before the last line
- name: line at the beginning
  task: {lineinfile: {path: DIR/f, line: b=2, insertbefore: BOF}}
  targets: *lines
- name: line that is absent
  task: {lineinfile: {path: DIR/f, line: b=1, state: absent, mode: "0644"}}
  targets: *lines
- name: lines that are absent
  task: {lineinfile: {path: DIR/f, regexp: "^[ab]=", line: c=1, state: absent}}
  targets: {missing: "", right: put f 'c=1\n', different: put f 'a=1\nb=1\nc=1\n'}
- name: line with a group
  task: {lineinfile: {path: DIR/f, regexp: ^(b)=, line: '\1=2', backrefs: true}}
  targets: {<<: *lines, several: put f 'b=1\nb=3\n', no match: put f 'a=1\n'}
- name: line with backrefs and no group
  task: {lineinfile: {path: DIR/f, regexp: ^b=1, line: b=2, backrefs: true}}
  targets: *lines
- name: line that grows
  task: {lineinfile: {path: DIR/f, regexp: ^(b=.*)$, line: '\1 x', backrefs: true}}
  targets: {different: put f 'b=1\n'}
  decision: its own result

- name: replace
  task: {replace: {path: DIR/f, regexp: '^(b)=\d$', replace: '\1=2', encoding: utf-8}}
  targets: {<<: *lines, several: put f 'b=1\nb=3'}
- name: replace with attributes
  task: {replace: {path: DIR/f, regexp: b=1, owner: daemon, group: adm, mode: "0640", validate: grep -q a %s, backup: true}}
  targets: *lines
  comment: settle restore
  apart: *backup
- name: replace that grows
  task: {replace: {path: DIR/f, regexp: b=1, replace: "#b=1"}}
  targets: {different: put f 'b=1\n'}
  decision: its own result
- name: replace that takes empty lines
  task: {replace: {path: DIR/f, regexp: '^\s*b=1', replace: b=2}}
  targets: {different: put f 'a=1\n\nb=1\n'}
  decision: spans lines

- name: block
  task: {blockinfile: {path: DIR/f, block: "one\ntwo\n", marker_begin: BEGIN, marker_end: END}}
  targets: &blocks
    missing: ""
    right: put f '# BEGIN ANSIBLE MANAGED BLOCK\none\ntwo\n# END ANSIBLE MANAGED BLOCK\nz\n'
    different: put f 'a\n# BEGIN ANSIBLE MANAGED BLOCK\nold\n# END ANSIBLE MANAGED BLOCK\n' 600 bin
    no block: put f 'a\n'
- name: block after a line without an end
  task: {blockinfile: {path: DIR/f, block: one}}
  targets: {different: put f 'a'}
- name: block with attributes
  task: {blockinfile: {path: DIR/d/f, block: one, marker: "; {mark}", create: true, owner: daemon, group: adm, mode: "0640", validate: grep -q one %s, backup: true}}
  targets: {missing: "", right: "mkdir d; put d/f '; BEGIN\\none\\n; END\\n' 640 daemon:adm", different: mkdir d; put d/f 'a\n'}
  comment: settle restore
  apart: *backup
- name: block after a line
  task: {blockinfile: {path: DIR/f, block: one, insertafter: ^a}}
  targets: *places
- name: block at the beginning
  task: {blockinfile: {path: DIR/f, block: one, insertbefore: BOF}}
  targets: {different: put f 'a\n', empty: put f ''}
- name: block before a line
  task: {blockinfile: {path: DIR/f, block: one, insertbefore: ^a}}
  targets: {several: put f 'a=1\na=2\n'}
  decision: before the last line
- name: block that is absent
  task: {blockinfile: {path: DIR/f, state: absent}}
  targets: *blocks
- name: block that is absent from a file without an end
  task: {blockinfile: {path: DIR/f, state: absent}}
  targets: {right: put f 'a'}
  comment: missing newline
  apart: ^handler|\\n
- name: block that is empty
  task: {blockinfile: {path: DIR/f, block: ""}}
  targets: *blocks

- name: setting
  task: {ini_file: {path: DIR/f, section: s, option: b, value: 2, exclusive: true, allow_no_value: false}}
  targets:
    right: put f '[s]\nb = 2\n'
    different: put f '[r]\nb = 1\n[s]\nb = 1\n' 600 bin
    other spaces: put f '[s]\nb=2\n'
    comment: put f '[s]\n;b = 1\n'
    no option: put f '[s]\na = 1\n\n[t]\n'
- name: setting that the file has twice
  task: {ini_file: {path: DIR/f, section: s, option: b, value: 2}}
  targets: {different: "put f '[s]\\n;b = 0\\nb = 1\\n'", twice: "put f '[s]\\nb = 0\\nb = 1\\n'"}
  comment: settle sets each
  apart: (b = 2\\n)+
- name: setting in a new section
  task: {ini_file: {path: DIR/d/f, section: s, option: b, value: 2}}
  targets: {missing: "", different: "mkdir d; put d/f '[r]\\na = 1\\n'"}
  comment: empty line
  apart: (\\n)*\[s\]
- name: setting with attributes
  task: {ini_file: {path: DIR/f, section: s, option: b, value: 2, no_extra_spaces: true, create: false, owner: daemon, group: adm, mode: "0640", backup: true}}
  targets: {missing: "", right: "put f '[s]\\nb=2\\n' 640 daemon:adm", different: "put f '[s]\\nb=1\\n'"}
  comment: settle restore
  apart: *backup
- name: setting that is absent
  task: {ini_file: {path: DIR/f, section: s, option: b, state: absent}}
  targets: {missing: "", right: "put f '[s]\\n;b = 1\\n'", different: "put f '[s]\\nb = 1\\nb = 2\\n[t]\\nb = 1\\n'"}
