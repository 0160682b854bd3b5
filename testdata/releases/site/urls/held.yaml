# Version 2 of the task has failed its check, and is held. The task and the check use URLs with a password.
name: urls-held
vars:
  version: 1
  database: postgres://shop:staple-of-the-manifest@db.example.org/shop
checks:
  site: {command: grep -qv 2 live, environment: {DATABASE_URL: "${var.database}"}, covers: exec#deploy, patience: 0}
tasks:
  deploy:
    command: test -n "$DATABASE_URL" && test -n ${env.DATABASE_URL} && echo ${var.version} | tee live >>held.log
    environment: {REPLICA_URL: "${var.database}"}
    inputs: schema.sql
    undo: echo 1 >live
