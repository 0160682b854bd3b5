resources:
  - exec:
      - [a]
      -
      - {}
