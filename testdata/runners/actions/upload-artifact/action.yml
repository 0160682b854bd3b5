name: upload an artifact
description: Stands in for actions/upload-artifact, which keeps no permissions
inputs:
  name: {description: the name of the artifact}
  path: {description: "patterns of files, one on each line"}
runs:
  using: composite
  steps:
    - shell: bash
      env:
        ARTIFACT: /srv/ci/artifacts/${{ github.run_id }}/${{ inputs.name }}
        PATTERNS: ${{ inputs.path }}
      run: |
        mkdir -p "$ARTIFACT"
        install -m 644 $PATTERNS "$ARTIFACT"
