# exec#backup failed before a file left this manifest, and exec#check only afterwards, so it holds the removal back.
edition: 2
name: standing
prune: true
resources:
  - file:
      - stays: {path: stays.conf, content: "stays\n"}
      - leaver: {path: leaver.conf, content: "leaver\n"}
  - exec:
      - backup: {command: "false"}
      - check: {command: test ! -e broken, unchanged: true}
