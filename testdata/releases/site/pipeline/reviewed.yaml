# reviewed.json is the saved plan for a new schema.sql. lint has converged.
edition: 3
name: pipeline-reviewed
resources:
  - exec:
      - lint: {provider: shell, command: echo linted >>lint.log, inputs: "*.yaml", environment: {LEVEL: strict}}
      - login: {command: "true"}
      - migrate: {command: cp schema.sql database, inputs: schema.sql, require: exec#login}
