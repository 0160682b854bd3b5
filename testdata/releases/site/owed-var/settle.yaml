# The run had --var stage=production, and a URL with a password as --var database. Without the file "repaired", the reload fails.
name: owed-var
vars: {stage: development, database: "postgres://localhost/shop"}
resources:
  - file:
      - conf: {path: "${var.stage}.conf", content: "${var.database}\n", mode: "0600"}
  - exec:
      - reload:
          provider: shell
          command: test -e ../repaired && echo ${var.stage} ${var.database} >>log
          refreshonly: true
          subscribe: file#conf
