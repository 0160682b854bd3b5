resources:
  - exec:
      - a: {command: /bin/true}
      - b: {command: /bin/true, subscribe: exec#a, creates: /x, unless: /bin/false}
      - c: {command: /bin/true, subscribe: exec#a, creates: /x, unless: /bin/false, on_refresh: run}
      - d: {command: /bin/true, notify: [exec#e, exec#f]}
      - e: {command: /bin/true, creates: /x, unless: /bin/false}
      - f: {command: /bin/true, creates: /x, unless: /bin/false, on_refresh: check}
