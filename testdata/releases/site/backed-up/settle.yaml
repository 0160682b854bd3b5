# The data was "first" at the backup, and "second" when restore-main restored that snapshot.
edition: 3
name: backed-up
resources:
  - backup:
      - main:
          repository: /var/backups/restic
          on_root_filesystem: true
          password: correct-horse
          schedule: "2199-01-01 00:00"
          paths: [/srv/shop, /srv/motd]
          postgres: [shop]
          mysql: [blog]
          sqlite: [/srv/shop/app.db]
