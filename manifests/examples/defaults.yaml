# Defaults and aliases: what the commands of a file, or of one list, have in
# common is said once; a resource with a long name gets a short one.
name: example-defaults
defaults:
  exec:
    timeout: 30s
    environment: {LANG: C.UTF-8, STAGE: test}
x-shared: &quiet                    # a place for what YAML itself can share
  logoutput: false
resources:
  - exec:
      - mkdir -p work/defaults/conf work/defaults/log:
          alias: directories
          creates: [work/defaults/conf, work/defaults/log]
  - exec:
      - defaults:                   # for this list only, over those of the file
          cwd: work/defaults
          require: exec#directories
      - write the settings of the stage:
          alias: settings
          provider: shell
          command: echo "stage=$STAGE" > conf/settings
          creates: conf/settings
          <<: *quiet
      - count the settings:
          provider: shell
          command: wc -l < conf/settings > log/count
          refreshonly: true
          require: []               # lists are replaced, not merged
          subscribe: exec#settings
