# Three commands write a greeting, pack it and publish it, all in work/hello beside this file.
# A second apply runs nothing. Delete work/hello, and all three run again.
name: example-greeting
resources:
  - exec:
      - build:
          provider: shell
          command: mkdir -p work/hello && echo "$GREETING" >work/hello/index.html
          creates: work/hello/index.html
          environment: {GREETING: Hello}
      - pack:
          command: tar -cf site.tar index.html
          cwd: work/hello
          subscribe: exec#build
          refreshonly: true
      - publish:
          command: cp site.tar published.tar
          cwd: work/hello
          subscribe: exec#pack
          refreshonly: true
