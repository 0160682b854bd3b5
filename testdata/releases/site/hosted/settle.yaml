# Applied over ssh. Its command has added a file to the manifest's directory on the host.
name: hosted
resources:
  - file:
      - conf: {path: /mnt/hosted.conf, source: app.conf}
  - exec:
      - key: {provider: shell, command: "echo made >>/mnt/hosted.log; echo key >key", creates: key}
