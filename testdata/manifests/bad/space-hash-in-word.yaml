name: web
description: fixes bug #12
resources:
  - exec:
      - a:
          command: /bin/true
          description: see #channel
          cwd: /srv/#1 #2
          creates: [/x, /y] #fine
          environment:
            - A=b #c
            - B=c # fine
          tags: [x] #fine
          tries: 2 #fine
          stdin: a #b
      - b:
          command: /bin/true
          creates:
            - /x #y
            - /y # fine
          environment: {A: b #c
            }
      - c:
          command: echo ${self.name} Fixes #12
      - d:
          command: login hunter #22
          sensitive: true
