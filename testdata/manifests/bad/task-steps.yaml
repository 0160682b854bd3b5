edition: 3
resources:
  - exec:
      - build: {command: make}
      - line: {steps: [make test]}
      - typo: {steps: [biuld, "test:*"]}
      - empty: {steps: []}
      - both: {steps: [build], command: make, require: exec#build, on_request: false}
      - rebuild: {steps: [build]}
      - release: {command: ./release, require: exec#rebuild, on_request: true}
      - ordinary: {command: make, require: exec#rebuild}
      - clean: {command: make clean, before: exec#rebuild, on_request: true}
      - itself: {steps: [build, itself]}
      - ping: {steps: [pong]}
      - pong: {steps: [ping]}
