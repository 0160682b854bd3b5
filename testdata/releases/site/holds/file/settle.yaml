# A file whose source is tracked by git. testdata/releases/make copies this folder for each kind of hold, and adds the name.
edition: 3
checks:
  site: {command: grep -qv broken live, patience: 0}
resources:
  - file:
      - deploy: {path: app, source: source}
      - banner: {path: banner, content: "welcome\n"}
  - exec:
      - reload: {provider: shell, command: cp app live && cat live >>log, refreshonly: true, subscribe: file#deploy, undo: again}
