# The modules that run commands. testdata/README.md describes the keys of a row.
- name: command
  task: {command: 'touch "DIR/a b" DIR/*'}
  targets: {missing: "", right: put 'a b' ''}
- name: command that fails
  task: {command: rmdir DIR/d}
  targets: {missing: "", different: mkdir d}
- name: command with creates
  task: {command: {argv: [cp, source, a b], chdir: DIR, creates: a b}}
  before: put source 'new\n'
  targets: {missing: "", right: put 'a b' 'new\n', different: put 'a b' 'old\n'}
- name: command with removes
  task: {command: {cmd: rm f, chdir: DIR, removes: f}}
  targets: {right: "", different: put f 'old\n', link to nothing: ln -s other f}
- name: command with input
  task: {command: {cmd: tee DIR/f, stdin: new, stdin_add_newline: true, strip_empty_ends: true}}
  targets: {missing: "", different: put f 'old\n'}
- name: command in a directory
  task: {command: {cmd: touch f, chdir: DIR/d}}
  targets: {missing: "", right: mkdir d}
- name: command with a pattern
  task: {command: {cmd: touch DIR/f, creates: DIR/*}}
  decision: is a pattern
- name: shell
  task: {shell: "false; echo new | cat >>DIR/f"}
  targets: {missing: "", different: put f 'old\n'}
- name: shell of another kind
  task: {shell: {cmd: "echo {a,b} >DIR/f", executable: /bin/bash, creates: DIR/f}}
  targets: {missing: "", different: put f 'old\n'}
- name: raw
  task: {raw: echo new >DIR/f}
  targets: {missing: "", different: put f 'old\n'}
