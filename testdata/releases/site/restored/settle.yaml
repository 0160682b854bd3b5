# Two files were removed from this manifest and pruned. settle restore --force then put the first back, over a file written by hand.
edition: 3
name: restored
prune: true
resources:
  - file:
      - stays: {path: stays.conf, content: "stays\n"}
      - back: {path: back.conf, content: "back\n", mode: "0640"}
      - gone: {path: gone.conf, content: "gone\n", mode: "0604"}
