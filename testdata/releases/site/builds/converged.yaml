# Every command has converged. src/compile and dist/app are executable; src/message, dist/current and latest are symlinks.
edition: 3
name: builds-converged
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - build:
          command: |
            set -e
            rm -rf dist && mkdir dist
            src/compile >dist/app && chmod +x dist/app && ln -s app dist/current
            echo built >>../builds.log
          inputs: ["src/**", "!**/*.md"]
          generates: dist
      - link: {command: ln -sf dist/app latest && echo linked >>../builds.log, inputs: [src/compile, src/message], generates: latest, require: exec#build}
      - publish: {command: echo published >>../builds.log, inputs: ["dist/**", latest]}
      - announce: {command: echo announced >>../builds.log, refreshonly: true, subscribe: exec#build}
