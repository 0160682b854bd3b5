resources:
  - exec:
      - build:
          cmds: go build -o app .
          sources: ["*.go"]
          silent: true
