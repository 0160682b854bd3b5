name: local
resources:
  - app:
      - idle: {command: exec sleep infinity}
  - pull:
      - site: {url: /var/git, ref: main, schedule: "2199-01-01 00:00", program: /share/settle}
  - backup:
      - main:
          repository: /srv/site/restic
          on_root_filesystem: true
          password: correct-horse
          schedule: "2199-01-01 00:00"
          paths: [/srv/site, /srv/site/link, /etc/motd]
          exclude: ["*.log", /srv/site/cache]
          postgres: [my-shop]
          mysql: [blog, mysql]
          sqlite: [/srv/site/app.db]
          dumps: {own.txt: echo own}
          stop: [reader]
