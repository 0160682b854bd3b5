resources:
  - exec:
      - unpack: {command: /bin/true}
      - a: {command: /bin/true, require: exec#unpak}
      - b: {command: /bin/true, require: unpak}
      - c: {command: /bin/true, require: "exec#"}
      - d: {command: /bin/true, before: exce#unpack, notify: exec#nowhere}
      - e: {command: /bin/true, require: 5}
