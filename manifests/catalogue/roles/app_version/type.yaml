description: |
  the version of an application: a commit or an artifact, with its environment and command. The role app declares it for you

  A version is fetched, built and migrated below /opt/settle-app/NAME. Then one link, named version, makes it the
  running one. The last five builds are kept, with the running one. Pruning removes only the link.

  While the git server does not answer, the resource fails. If app-NAME.service is down, it is first started with the
  version that the host has.
example: |
  - app_version:
      - shop: {url: "https://git.example.org/shop.git", ref: v1, user: shop, command: python3 shop.py}
vars:
  url: {type: string, compare: false, pattern: '^[^-\s].*$', description: "the repository, as git clone takes it"}
  ref:
    default: HEAD
    compare: false
    pattern: '^[^-\s*?:~^\[\\][^\s*?:~^\[\\]*$'
    description: a tag, a branch or a commit
  username: {default: git, compare: false, description: as for git}
  password: {type: string, secret: true, compare: false, description: as for git}
  key_file: {type: string, pattern: '^/.+$', compare: false, description: as for git; root reads it}
  host_key: {type: list, pattern: '^(ssh|ecdsa|sk)-\S+ AAAA[A-Za-z0-9+/=]+( .*)?$', compare: false, description: "the git server's public key without the host's name, as ssh-ed25519 AAAA…"}
  accept_host_key: {default: false, compare: false, description: as for git}
  user: {type: string, required: true, compare: false, description: the account that builds and migrates}
  command: {default: "", description: 'text for "/bin/sh -e"; empty if another program runs the code'}
  cwd: {default: ".", description: as for app}
  environment: {type: map, default: {}, description: as for app}
  port: {default: 0, description: "as for app; 0 is none"}
  build: {default: "", description: as for app}
  migrate: {default: "", description: as for app}
  shared: {type: list, default: [], description: as for app}
  # These have no default: a new value in each instance would look like a correction, and end the hold of a failed migration.
  build_environment: {type: map, description: as for app}
  shared_files: {type: list, description: as for app}
  file: {type: file, description: an artifact in the project; it may be missing}
  download: {type: path, pattern: '^/', compare: false, description: an artifact on the host; a plan does not need it}
  download_name: {type: string, compare: false, description: the last name in the URL of download}
  checksum: {type: string, pattern: '^sha256:[0-9a-fA-F]{64}$', compare: false, description: the checksum of the artifact}
  artifact: {type: string, pattern: '^\.?[^/.\x00-\x1f][^/\x00-\x1f]*$', compare: false, description: "the name of the artifact; by default the name of its file"}
  strip: {type: int, compare: false, description: how many leading directories to remove from the names in the artifact}
  trial:
    type: list
    compare: false
    description: a program and its arguments that test the version behind the link next, before the switch. A failure is held. An undo skips the trial
  trial_needs: {type: list, compare: false, description: "the resources and paths to apply before the trial, unless they depend on the version"}
check:
  - {that: 'var.name matches "^[a-z][a-z0-9_-]*$"', message: the name has to be that of an application}
  - that: 'count([var.url ?? nil, var.file ?? nil, var.download ?? nil], # != nil) == 1'
    message: a version needs exactly one of url, file and download
  - that: var.download == nil || var.checksum != nil
    message: download needs checksum
  - that: var.url == nil || (var.checksum ?? var.artifact ?? var.strip) == nil
    message: checksum, artifact and strip need file or download
  - that: (var.strip ?? 0) >= 0
    message: strip is a number of directories, such as 1
  - that: not ((var.url ?? "") matches "^https?://[^/]*@")
    message: git would show and store a token in url, so move what stands before @ to username and password
  - that: not (var.accept_host_key and len(var.host_key ?? []) > 0)
    message: host_key accepts no other key, so remove accept_host_key
after: ['${var.url ?? var.download ?? ""}', '${var.trial_needs ?? []}']
needs: {users: "${var.user}", paths: '${var.key_file ?? ""}', programs: '${var.url == nil ? ["python3"] : ["git", "python3"]}'}
program: main.py
run_as: root
prune: true
undo: true
