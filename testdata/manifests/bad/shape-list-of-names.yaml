resources:
  - exec: [date, id, sync]
