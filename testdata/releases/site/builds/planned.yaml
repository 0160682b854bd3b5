# builds.json is the saved plan for stage 2. In that plan, build has converged, and package has to run.
edition: 3
name: builds-planned
vars: {stage: 1}
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - build:
          command: src/compile >tool && chmod +x tool && ln -sf tool tool-link && echo built >>../builds-planned.log
          inputs: "src/**"
          generates: [tool, tool-link]
      - package:
          command: echo "packaged ${var.stage}" >package && cat package >>../builds-planned.log
          inputs: [src/compile, src/message, tool, tool-link]
          generates: package
