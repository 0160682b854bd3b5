# Converged, without the key edition. A local manifest of commands and plain files needs no review after an upgrade.
name: keyless-plain
resources:
  - file:
      - conf: {path: plain.conf, content: "port = 8080\n"}
  - exec:
      - build: {provider: shell, command: cp plain.conf plain.out && echo built >>plain.log, inputs: plain.conf, generates: plain.out}
