resources:
  - exec:
      - cached: {command: make, concurrent: true, inputs: src}
      - install: {command: make, concurrent: true, creates: out}
      - release: {command: ./release, concurrent: true, undo: ./release --previous}
      - changes: {command: make, concurrent: true, unchanged: false}
      - test: {command: make test, concurrent: true, undo: skip, notify: exec#announce}
      - reload: {command: ./reload, subscribe: exec#test, refreshonly: true}
      - announce: {command: ./announce, refreshonly: true}
