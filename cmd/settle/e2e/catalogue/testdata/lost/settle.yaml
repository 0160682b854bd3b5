name: local
vars:
  password: first-password
resources:
  - mount: [/mnt/backup: {source: /share/volume, options: bind}]
  - postgres: [shop: {password: correct-horse}]
  - mysql_database: [blog: {encoding: utf8mb4}]
  - backup:
      - main:
          repository: /mnt/backup/restic
          password: ${var.password}
          schedule: "2199-01-01 00:00"
          verify: false
          paths: [/srv/site]
          exclude: ["*-wal"]
  - exec: [site: {command: mkdir /srv/site, creates: /srv/site}]
