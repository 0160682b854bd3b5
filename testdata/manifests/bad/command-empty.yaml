resources:
  - exec:
      - a: {command: "${env.UNSET_IN_TESTS:-}"}
      - b: {command: "   "}
      - c: {command: "''"}
      - d: {command: []}
      - e: {command: /bin/true, onlyif: ""}
