# Every command has converged. record_hidden in testdata/releases/make adds the hidden files to src.
name: hidden-built
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - directory: {command: echo directory >>log, inputs: src}
      - tree: {command: echo tree >>log, inputs: "src/**"}
      - suffix: {command: echo suffix >>log, inputs: "src/**/*.c"}
      - dotted: {command: echo dotted >>log, inputs: "src/**/.*"}
      - visible: {command: echo visible >>log, inputs: ["src/**", "!**/.*"]}
      - build-directory: {command: echo build-directory | tee directory.out >>log, inputs: src, generates: directory.out}
      - build-tree: {command: echo build-tree | tee tree.out >>log, inputs: "src/**", generates: tree.out}
