# A small manifest: it writes a file, and prints the file when it has changed.
edition: 3
name: example-hello
resources:
  - file:
      - greeting: {path: work/hello/greeting.txt, content: "hello from ${host.os}\n", parents: true}
  - exec:
      - show: {command: cat work/hello/greeting.txt, refreshonly: true, subscribe: file#greeting, logoutput: true}
