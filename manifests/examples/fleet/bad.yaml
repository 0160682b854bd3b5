# A release that fails: its migration ends with exit code 3.
name: web
vars:
  machine: {type: string, required: true}
resources:
  - exec:
      - migrate:
          provider: shell
          command: exit 3
          cwd: /
