# A deployment whose input and script are tracked by git. testdata/releases/make copies this folder for each kind of hold, and adds the name.
edition: 3
checks:
  site: {command: grep -qv broken live, patience: 0}
resources:
  - file:
      - banner: {path: banner, content: "welcome\n"}
  - exec:
      - build: {provider: shell, command: grep -v unfinished source >app, inputs: source, generates: app, undo: skip}
      - deploy: {command: ./deploy.sh, inputs: app, undo: ./deploy.sh back}
