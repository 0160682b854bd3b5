# The state has these undo commands and checks. A check passes unless "live" has the version "bad", and logs each start.
# The undo commands show which shell and options start them: echo reads escapes in dash, and not in bash.
name: texts
vars: {version: "1"}
checks:
  plain: {provider: shell, command: echo plain >>checks.log && grep -qv bad live, patience: 0}
  pipe: {provider: shell, command: echo pipe >>checks.log && cat live | grep -v bad | grep -q ., patience: 0}
  dollar: {provider: shell, command: 'echo dollar >>checks.log && test "$(cat live)" != bad && test -n "$PWD"', patience: 0}
  braces: {provider: shell, command: "{ echo braces; } >>checks.log && awk '{ exit $1 == \"bad\" }' live", patience: 0}
  escape: {provider: shell, command: 'echo "escape\n\c" >>checks.log && grep -qv bad live', patience: 0}
  lines:
    provider: shell
    command: |
      echo lines >>checks.log
      version=$(cat live | tr -d '\n')
      test "$version" != bad
    patience: 0
  bash:
    provider: shell
    command: |
      #!/bin/bash
      echo bash >>checks.log
      [[ $(<live) != bad ]]
    patience: 0
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - deploy:
          command: echo ${var.version} | tee live >>log
          unless: grep -qsx ${var.version} live
          undo: echo 1 >live
  - exec:
      - defaults: {refreshonly: true, subscribe: exec#deploy}
      - pipe: {command: "true", undo: "echo pipe | tr a-z A-Z >pipe.undone"}
      - failed-writer: {command: "true", undo: "false | cat && echo ignored >failed-writer.undone"}
      - dollar: {command: "true", undo: 'word=$(echo dollar) && echo "$word" ''$word'' ${var.version} >dollar.undone'}
      - braces: {command: "true", undo: "{ echo one; echo ${UNSET_WORD:-two}; } | awk '{ print toupper($1) }' >braces.undone"}
      - escape: {command: "true", undo: 'word=''c\td'' && echo "a\tb" "$word" >escape.undone'}
      - lines:
          command: "true"
          undo: |
            false
            for word in one two; do
              echo "$word\tline" | cat
            done >lines.undone
      - bash:
          command: "true"
          undo: |
            #!/bin/bash
            [[ -n $BASH ]] && echo {a,b} 'a\tb' >bash.undone
