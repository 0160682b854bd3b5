resources:
  - exec:
      - a: {command: echo $USER ~/x *.go}
      - b: {command: echo $USER, provider: posix}
      - c: {command: /bin/true, cwd: /srv/$APP, creates: ~y.z, environment: ["FLAG=$ORIGIN/lib"]}
      - d: {command: /bin/true, unless: "stat $HOME"}
