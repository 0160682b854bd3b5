# Every command and task has converged, with the environment of the file "variables".
name: urls
vars:
  database: postgres://shop:staple-of-the-manifest@db.example.org/shop
  stage: staging
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - inherited: {command: 'test -n "$DATABASE_URL" && echo inherited >>log', inputs: schema.sql}
      - short: {command: 'test -n "$TEST_URL" && echo short >>log', inputs: schema.sql}
      - inserted: {command: 'test -n ${env.DATABASE_URL} && echo inserted >>log', inputs: schema.sql}
      - variable: {command: 'test -n ${var.database} && echo variable >>log', inputs: schema.sql}
      - environment: {command: echo environment >>log, environment: {DATABASE_URL: "${var.database}"}, inputs: schema.sql}
      - build: {command: 'test -n "$DATABASE_URL" && echo build | tee client >>log', inputs: schema.sql, generates: client}
tasks:
  lint: {command: echo lint >>tasks.log, inputs: schema.sql}
  seed: {command: 'echo seed ${var.stage} >>tasks.log', inputs: schema.sql}
  migrate: {command: 'test -n "$DATABASE_URL" && echo migrate >>tasks.log', inputs: schema.sql}
