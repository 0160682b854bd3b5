# job is copied from the catalogue, and motd from the repository ../roles at v1. That repository is at v2 now.
edition: 3
name: copied
resources:
  - motd: [greeting: {}]
