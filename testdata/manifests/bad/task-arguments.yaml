edition: 3
resources:
  - exec:
      - creates: {command: make, arguments: [], creates: out}
      - undo: {command: ./release, arguments: [], undo: ./release --previous}
      - ignored: {provider: shell, command: go test $@, arguments: []}
      - evaluated: {provider: shell, command: eval "$@", arguments: []}
      - remote-text: {provider: shell, command: ssh host "$@", arguments: []}
      - perl: {shell: [perl, -e], command: print "$@", arguments: []}
      - zero: {command: [sh, -c, 'echo "$@"'], arguments: []}
      - remote: {command: ssh host ls, arguments: []}
      - group: {command: [], require: exec#zero, arguments: []}
