# settle.yaml is this manifest with the name shop. It has taken over the state, so the name vm has a marker.
edition: 3
name: vm
resources:
  - file:
      - conf: {path: app.conf, content: "port = 8080\n"}
      - extra: {path: extra.conf, content: "extra\n"}
