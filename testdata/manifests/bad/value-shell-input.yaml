# A value in the standard input of a shell would become a command.
vars: {b: "main; id"}
resources:
  - exec:
      - defaults: {stdin: "echo ${var.b}\n"}
      - a: {command: sh}
      - b: {command: sudo bash -s arg}
      - c: {command: [ssh, host]}
      - d: {command: "set -e; cat | sh", provider: shell}
      - e: {command: crontab -}
      - f: {command: "cat >file", provider: shell}
      - g: {command: sh script}
      - h: {command: python3 -u -}
      - i: {command: "xargs -I{} sh -c 'echo {}'"}
  - exec:
      - defaults: {shell: [/bin/bash, -ec]}
      - pipe: {command: "echo ${var.b} | sh"}
      - later: {command: "{ printf %s ${var.b}; } | tee log | ssh host"}
      - here: {command: "sh <<< ${var.b}"}
      - file: {command: "sh <(echo ${var.b})"}
      - source: {command: ". <(echo ${var.b})"}
      - from: {command: "sudo bash < <(echo ${var.b})"}
      - words: {command: "echo ${var.b} | xargs -n 1 ssh host"}
      - again: {command: 'eval "$(echo ${var.b})"'}
      - fine: {command: "curl ${var.b} | sh; echo ${var.b} | cat; cat <<< ${var.b}; cat <(echo ${var.b}); echo ${var.b} | xargs -n1 rm"}
