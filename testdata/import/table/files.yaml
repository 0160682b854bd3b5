# The modules that write whole files. testdata/README.md describes the keys of a row.
- name: file with attributes
  task: {file: {path: DIR/f, owner: daemon, group: adm, mode: "0640"}}
  targets: &attributes
    missing: ""
    right: put f 'old\n' 640 daemon:adm
    different: put f 'old\n'
    directory: mkdir f
    link: put t 'old\n'; ln -s t f
- name: file with state file
  task: {file: {path: DIR/f, state: file, mode: "u=rw,g=r,o=", setype: etc_t, unsafe_writes: true}}
  targets: *attributes
- name: file that follows no link
  task: {file: {path: DIR/f, owner: daemon, follow: false}}
  targets: {link: put t 'old\n'; ln -s t f}
  decision: follow
- name: touch that keeps the times
  task: {file: {path: DIR/f, state: touch, mode: "0640", owner: daemon, group: adm, modification_time: preserve, access_time: preserve}}
  targets: *attributes
- name: touch that keeps one time
  task: {file: {path: DIR/f, state: touch, modification_time: preserve}}
  targets: {right: put f 'old\n'}
  decision: touches the file in each run
- name: touch without a handler
  task: {file: {path: DIR/f, state: touch, mode: "0640"}}
  silent: true
  targets: {missing: "", right: put f 'old\n' 640, different: put f 'old\n'}
  comment: leaves its times alone
- name: absent
  task: {file: {path: DIR/f, state: absent}}
  targets: {right: "", different: put f 'old\n', directory: mkdir -p f/sub, link: mkdir t; ln -s t f}
- name: directory
  task: {file: {path: DIR/d/e, state: directory}}
  targets: {missing: "", right: folder d/e 700 daemon, file: mkdir d; put d/e 'old\n', link: mkdir d t; ln -s ../t d/e}
- name: directory with attributes
  task: {file: {path: DIR/d/e, state: directory, owner: daemon, group: adm, mode: "2750"}}
  targets: {missing: "", right: "folder d/e 2750 daemon:adm", different: mkdir -p d/e}
- name: directory that loses setgid
  task: {file: {path: DIR/d, state: directory, mode: "0755"}}
  targets: {different: folder d 2775}
- name: recurse
  task: {file: {path: DIR/d, state: directory, recurse: true, follow: false, owner: daemon, group: adm, mode: "u=rwX,g=rX,o="}}
  targets: &tree
    missing: ""
    right: folder d 750 daemon:adm; put d/a 'old\n' 640 daemon:adm
    different: mkdir -p d/e; put d/a 'old\n'; put d/e/run 'old\n' 755
    link: mkdir d; put t 'old\n'; ln -s ../t d/l
- name: recurse with an octal mode
  task: {file: {path: DIR/d, recurse: true, follow: false, mode: "0750"}}
  targets: *tree
- name: recurse with a mode that closes directories
  task: {file: {path: DIR/d, state: directory, recurse: true, follow: false, mode: "0644"}}
  targets: {different: mkdir -p d/e}
  decision: right to enter
- name: recurse through links
  task: {file: {path: DIR/d, state: directory, recurse: true, owner: daemon}}
  targets: {link: mkdir d; put t 'old\n'; ln -s ../t d/l}
  decision: follows the links
- name: link
  task: {file: {src: DIR/t, dest: DIR/f, state: link}}
  before: put t 'target\n'
  targets: &links
    missing: ""
    right: ln -s DIR/t f
    different: ln -s other f
    file: put f 'old\n'
    empty directory: mkdir f
    directory: mkdir -p f/sub
    no target: rm t
- name: link with force
  task: {file: {src: DIR/t, dest: DIR/f, state: link, force: true}}
  before: put t 'target\n'
  targets: *links
- name: relative link with attributes
  task: {file: {src: t, dest: DIR/f, state: link, owner: root, group: root}}
  before: put t 'target\n'
  targets: {missing: "", right: ln -s t f, different: ln -s t f; chown daemon t}
- name: link with a mode
  task: {file: {src: t, dest: DIR/f, state: link, mode: "0600"}}
  before: put t 'target\n'
  targets: {missing: "", right: ln -s t f; chmod 600 t, different: ln -s t f}
- name: link with its own owner
  task: {file: {src: t, dest: DIR/f, state: link, owner: daemon, follow: false}}
  before: put t 'target\n'
  targets: {missing: "", right: ln -s t f; chown -h daemon f, different: ln -s t f}

- name: copy of a text
  task: {copy: {content: "new\n", dest: DIR/app.conf}}
  targets:
    <<: &content
      missing: ""
      right: put app.conf 'new\n' 640 daemon:adm
      different: put app.conf 'old\n' 600 bin
    link: put t 'old\n' 600; ln -s t app.conf
    link to the right text: put t 'new\n'; ln -s t app.conf
- name: copy with attributes
  task: {copy: {src: app.conf, dest: DIR/app.conf, owner: daemon, group: adm, mode: "0640", setype: etc_t, follow: false, local_follow: true, decrypt: true}}
  targets: {<<: *content, other mode: put app.conf 'new\n'}
- name: copy without force
  task: {copy: {src: app.conf, dest: DIR/app.conf, force: false}}
  targets: *content
- name: copy with attributes and without force
  task: {copy: {content: "new\n", dest: DIR/app.conf, force: false, mode: "0644", owner: root}}
  targets: *content
- name: copy with a backup
  task: {copy: {src: app.conf, dest: DIR/app.conf, backup: true, validate: grep -q new %s}}
  targets: *content
  comment: settle restore
  apart: &backup ^BACKUP
- name: copy that is not valid
  task: {copy: {src: app.conf, dest: DIR/app.conf, validate: grep -q other %s}}
  targets: *content
- name: copy of an executable
  task: {copy: {src: run.sh, dest: DIR/app.conf}}
  targets: *content
- name: copy of a private key
  task: {copy: {src: key.pem, dest: DIR/key.pem}}
  targets: {missing: ""}
  decision: write the mode
- name: copy on the host
  task: {copy: {src: DIR/source, dest: DIR/app.conf, remote_src: true}}
  before: put source 'new\n' 700 bin
  targets: *content
- name: copy into a directory with a slash
  task: {copy: {src: app.conf, dest: DIR/d/}}
  targets: &folders
    missing: ""
    right: mkdir d; put d/app.conf 'new\n'
    different: mkdir d; put d/app.conf 'old\n'
- name: copy to a name that may be a directory
  task: {copy: {src: app.conf, dest: DIR/d}}
  targets: {<<: *folders, file: put d 'old\n', link: mkdir t; ln -s t d}
- name: copy of a directory
  task: {copy: {src: tree, dest: DIR/d}}
  targets: {missing: "", right: mkdir -p d/tree/sub; cp /share/site/files/tree/sub/* d/tree/sub, different: folder d/tree/sub 700; put d/tree/sub/a 'old\n' 600; put d/tree/b 'old\n'}
- name: copy of the entries of a directory
  task: {copy: {src: tree/, dest: DIR/d}}
  targets: {missing: "", right: mkdir -p d/sub; cp /share/site/files/tree/sub/* d/sub, different: folder d/sub 700; put d/sub/a 'old\n' 600}
- name: copy of a directory with an executable
  task: {copy: {src: scripts/, dest: DIR/d}}
  targets: {missing: ""}
  decision: write the mode
- name: copy of a directory with an owner
  task: {copy: {src: tree, dest: DIR/d, owner: daemon}}
  decision: only to some of its entries

- name: template
  task: {template: {src: app.conf.j2, dest: DIR/app.conf, trim_blocks: true, lstrip_blocks: false, follow: false}}
  targets: *content
- name: template with attributes
  task: {template: {src: app.conf.j2, dest: DIR/app.conf, owner: daemon, group: adm, mode: "0640", setype: etc_t, validate: grep -q new %s, backup: true}}
  targets: *content
  comment: settle restore
  apart: *backup
- name: template without force
  task: {template: {src: app.conf.j2, dest: DIR/app.conf, force: false, mode: "0644"}}
  targets: *content
- name: template to a name that may be a directory
  task: {template: {src: app.conf.j2, dest: DIR/d}}
  targets: {missing: "", right: put d 'new\n', directory: mkdir d}

- name: download with a checksum
  task:
    get_url:
      {url: URL/app.conf, dest: DIR/app.conf, checksum: "sha256:7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c", owner: daemon, group: adm, mode: "0640", setype: etc_t, validate_certs: true, use_proxy: true}
  targets: {<<: *content, other mode: put app.conf 'new\n'}
- name: download with force and a backup
  task: {get_url: {url: URL/app.conf, dest: DIR/app.conf, checksum: "sha256:7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c", force: true, backup: true}}
  targets: *content
  comment: settle restore
  apart: *backup
- name: download into a directory
  task: {get_url: {url: URL/app.conf, dest: DIR/d/, checksum: "sha256:7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c"}}
  targets: *folders
- name: download without a checksum
  task: {get_url: {url: URL/app.conf, dest: DIR/app.conf}}
  targets: {different: put app.conf 'old\n'; touch -d 2001-01-01 app.conf}
  decision: write the checksum

- name: archive on the host
  task: {unarchive: {src: /share/www/app.tgz, dest: DIR/d, remote_src: true}}
  targets: &unpacked
    missing: mkdir d
    right: mkdir d; tar -xf /share/www/app.tgz -C d
    different: mkdir -p d/app; put d/app/a 'old\n'; put d/app/b 'old\n'
    no directory: ""
- name: archive on the host with creates and strip
  task: {unarchive: {src: /share/www/shared.tgz, dest: DIR/d, copy: false, creates: DIR/d/a, extra_opts: [--strip-components=1]}}
  targets: {missing: mkdir d, right: mkdir d; put d/a 'new\n', different: mkdir d; put d/a 'old\n'}
- name: archive with an owner
  task: {unarchive: {src: URL/app.tgz, dest: DIR/d, remote_src: true, owner: bin, group: adm, creates: DIR/d/app/a, validate_certs: true}}
  targets: *unpacked
- name: archive with an owner and strip
  task: {unarchive: {src: URL/app.tgz, dest: DIR/d, remote_src: true, owner: bin, group: adm, extra_opts: [--strip-components=1]}}
  silent: true
  targets: {missing: mkdir d, right: "mkdir d; put d/a 'new\\n' 644 bin:adm", different: mkdir d; put d/a 'old\n'}
  comment: unpacks the archive once more
- name: archive that its group may write
  task: {unarchive: {src: URL/shared.tgz, dest: DIR/d, remote_src: true, owner: bin, group: adm, creates: DIR/d/app}}
  targets: {missing: mkdir d}
  comment: right to write
  apart: 0[67][4567][45]
- name: archive with a handler and without creates
  task: {unarchive: {src: URL/app.tgz, dest: DIR/d, remote_src: true, owner: daemon, group: daemon}}
  targets: {right: mkdir d; tar -xf /share/www/app.tgz -C d}
  decision: creates
- name: archive with its own owners
  task: {unarchive: {src: URL/app.tgz, dest: DIR/d, remote_src: true, creates: DIR/d/app}}
  targets: {missing: mkdir d}
  decision: owners in the archive
- name: archive of the project
  task: {unarchive: {src: app.tgz, dest: DIR/d}}
  decision: archive of the project
