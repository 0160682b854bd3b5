# Without the file "repaired", the release leaves a refresh owed.
name: web
resources:
  - file:
      - /mnt/fleet.conf: {content: "one\n"}
  - exec:
      - reload: {provider: shell, command: test -e repaired && echo reloaded >>fleet.log, cwd: /mnt, refreshonly: true, subscribe: file#/mnt/fleet.conf}
