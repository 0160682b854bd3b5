defaults:
  exec: {provider: shell}
resources:
  - exec:
      - bash: {command: "#!/usr/bin/env bash\ntrue"}
      - options: {command: "#!/usr/bin/env -S bash -eu\ntrue"}
      - python: {command: "#!/usr/bin/python3\nprint(1)", shell: [bash, -c]}
      - unknown: {command: "#!/usr/bin/awk -f\nBEGIN {}"}
      - guard: {command: "true", unless: "#!/bin/zsh\ntrue"}
      - hidden: {command: "#!/usr/bin/env -S TOKEN=x bash\ntrue", sensitive: true}
      - sh: {command: "#!/bin/sh\ntrue"}
      - sh-in-bash: {command: "#!/bin/sh\ntrue", shell: [bash, -c]}
      - advised: {command: "#!/usr/bin/env bash\ntrue", shell: [/usr/bin/env, bash, -c]}
      - other-version: {command: "#!/usr/bin/python3\nprint(1)", shell: [python3.12, -c]}
      - later-line: {command: "cat >x <<E\n#!/bin/bash\nE"}
      - lost-option: {command: "#!/bin/sh -e\nfalse; true"}
      - lost-in-shell: {command: "#!/bin/bash -eu\ntrue", shell: [bash, -e, -c]}
      - advised-option: {command: "#!/bin/sh -e\nfalse; true", shell: [/bin/sh, -e, -c]}
      - regrouped: {command: "#!/bin/bash -u -e\ntrue", shell: [bash, -euo, pipefail, -c]}
      - no-option: {command: "#!/bin/sh -\ntrue"}
      - lost-o-word: {command: "#!/bin/bash -euo pipefail\ntrue", shell: [bash, -e, -c]}
