defaults:
  exec: {provider: shell}
resources:
  - exec:
      - python: {command: "#!/usr/bin/python3\nprint(1)", shell: [bash, -c]}
      - unknown: {command: "#!/usr/bin/awk -f\nBEGIN {}"}
      - guard: {command: "true", unless: "#!/bin/zsh\ntrue"}
      - hidden: {command: "#!/usr/bin/env -S TOKEN=x zsh\ntrue", sensitive: true}
      - lost-option: {command: "#!/bin/bash -euo pipefail\ntrue", shell: [bash, -e, -c]}
      # These are valid.
      - bash: {command: "#!/usr/bin/env -S bash -eu\ntrue"}
      - sh: {command: "#!/bin/sh -\ntrue"}
      - sh-in-bash: {command: "#!/bin/sh\ntrue", shell: [bash, -c]}
      - advised: {command: "#!/bin/zsh\ntrue", shell: [/bin/zsh, -c]}
      - other-version: {command: "#!/usr/bin/python3\nprint(1)", shell: [python3.12, -c]}
      - later-line: {command: "cat >x <<E\n#!/bin/bash\nE"}
      - regrouped: {command: "#!/bin/bash -u -e\ntrue", shell: [bash, -euo, pipefail, -c]}
