checks:
  site: {command: "https://example.org/health"}
resources:
  - exec: [a: {}]
