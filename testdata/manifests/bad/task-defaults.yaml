defaults:
  exec: {arguments: [], concurrent: true, steps: [build]}
resources:
  - exec:
      - build: {command: make}
