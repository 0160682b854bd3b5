# The release of stage 2 has been undone. Its hold ends if an input changes, and the inputs have an executable and a symlink.
edition: 3
name: builds-held
vars: {stage: 1}
checks:
  smoke: {command: grep -q -e 1 -e corrected live, patience: 0}
resources:
  - exec:
      - release:
          provider: shell
          command: cp live previous && echo "${var.stage} $(cat src/message)" >live && cat live >>../builds-held.log
          inputs: "src/**"
          undo: cp previous live
