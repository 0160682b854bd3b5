# compile -> link -> test -> package, for the C program in the directory pipeline. Each
# command runs only when the content of its inputs has changed since its last success.
# It waits for the command that creates one of its inputs.
name: example-pipeline
defaults:
  exec: {cwd: pipeline, timeout: 10m}
resources:
  - exec:
      - compile main:
          command: cc -c -o main.o main.c
          inputs: [main.c, greet.h]
          creates: main.o
      - compile greet:
          command: cc -c -o greet.o greet.c
          inputs: [greet.c, greet.h]
          creates: greet.o
      - link:
          command: cc -o greet main.o greet.o
          inputs: "*.o"
          creates: greet
      - test:
          provider: shell
          command: test "$(./greet world)" = "hello world"
          inputs: greet
          unchanged: true          # a check: it never counts as a change
      - package:
          command: tar -czf greet.tar.gz greet
          inputs: greet
          creates: greet.tar.gz
          require: exec#test
