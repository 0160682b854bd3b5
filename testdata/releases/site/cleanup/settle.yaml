# Without the file "repaired", migrate kills settle, so the cleanup is owed.
edition: 3
name: cleanup
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - down: {command: touch maintenance && echo down >>../cleanup.log}
      - migrate:
          command: if test -e ../repaired; then touch migrated; else kill -9 $PPID; fi
          creates: migrated
          require: exec#down
      - up: {command: rm -f maintenance && echo up >>../cleanup.log, closes: exec#down}
