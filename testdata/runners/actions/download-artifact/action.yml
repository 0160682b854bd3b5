name: download an artifact
description: Stands in for actions/download-artifact
inputs:
  name: {description: the name of an artifact of this run}
  path: {description: the directory for its files, default: .}
runs:
  using: composite
  steps:
    - shell: bash
      env:
        ARTIFACT: /srv/ci/artifacts/${{ github.run_id }}/${{ inputs.name }}
        TARGET: ${{ inputs.path }}
      run: mkdir -p "$TARGET" && cp "$ARTIFACT"/* "$TARGET"
