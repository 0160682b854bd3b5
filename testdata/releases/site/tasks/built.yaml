# Both commands have converged. The state has a BLAKE3 digest for each file, and the execute bits of src/compile and app.
edition: 3
name: tasks-built
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - build: {command: src/compile >app && chmod +x app && echo built >>../tasks-built.log, inputs: src, generates: app}
      - publish: {command: echo published >>../tasks-built.log, inputs: app}
