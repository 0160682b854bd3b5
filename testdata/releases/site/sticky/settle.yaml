# The apply of version 2 has been undone with --sticky.
edition: 3
name: sticky
again: 1
resources:
  - file:
      - conf: {path: app.conf, content: "version 1\n"}
