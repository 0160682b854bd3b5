vars: {app: shop, key: ~/key, port: 80}
defaults:
  exec: {provider: posix}
resources:
  - exec:
      - pattern: {command: rm -f cache/*}
      - home: {command: /bin/mkdir -p ~/bin}
      - quoted: {command: 'cp a "$HOME/a"', undo: rm $HOME/a}
      - short: {command: "touch ${port}", unless: test -e ~/a}
      - hidden: {command: touch pa$Word, sensitive: true}
      - key: {command: keygen, creates: ~/key, cwd: "$HOME/${var.app}"}
      - by-value: {command: keygen, creates: "${var.key}"}
      - inside: {command: keygen, creates: /home/$USER/key}
      - other-user: {command: keygen, creates: ~/key, user: ana}
      - named-user: {command: keygen, creates: ~ana/key}
      - star: {command: make, creates: out/*.o}
      - build: {command: make, inputs: [$SRC/*.c, "!~/old"], generates: $PWD/out}
      - paths: {command: make, environment: ["PATH=/opt/bin:$PATH", GOPATH=$HOME/go, KUBECONFIG=~/.kube/config, "MANPATH=/usr/man:~/man"]}
      - text: {command: make, environment: {PASSWORD: se$HOME-cret, MIXED: "$HOME/${var.app}"}}
      - braces: {command: "sudo mkdir -p out/{a,b}"}
      - variable: {command: make, cwd: $app}
      - lists: {command: make, environment: {PATH: "bin:~/bin:/usr/bin", LD_LIBRARY_PATH: "/opt/lib:$LD_LIBRARY_PATH"}}
  - file:
      - logs: {path: cache/*.log, ensure: absent}
      - /tmp/*.pid: {ensure: absent}
      - guarded: {path: a, content: a, onlyif: test -e $HOME/a}
facts:
  logs: {command: ls /var/log/*.log}
