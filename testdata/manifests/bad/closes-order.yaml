facts:
  id: {command: cat id, require: exec#db}
resources:
  - exec:
      - db: {}
      - cache: {}
      - stop-db: {command: "stop ${host.id}", closes: exec#db}
      - stop-cache: {closes: exec#cache}
      - a: {require: [exec#db, exec#stop-cache]}
      - b: {require: [exec#cache, exec#stop-db]}
