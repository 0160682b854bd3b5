resources:
  - exec:
      - a: {command: /bin/true, timeout: 30}
      - b: {command: /bin/true, timeout: soon}
      - c: {command: /bin/true, timeout: -5s}
      - d: {command: /bin/true, timeout: [5s]}
      - e: {command: /bin/true, try_sleep: 1.5}
      - f: {command: /bin/true, timeout: 5 months}
