# The release of a bad source has been undone, so it is held. The folder is a git repository.
edition: 3
name: pipeline-held
checks:
  smoke: {command: grep -q good live, patience: 0}
resources:
  - exec:
      - build: {command: cp source app, inputs: source, creates: app, undo: skip}
      - release: {provider: shell, command: cp live previous && cp app live, inputs: app, undo: cp previous live}
