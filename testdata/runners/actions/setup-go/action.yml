name: set up Go
description: Stands in for actions/setup-go, which puts its Go first in PATH and sets GOTOOLCHAIN for the rest of the job
inputs:
  go-version: {description: "a version without its patch, such as 1.27"}
  check-latest: {description: whether to get the newest patch}
  cache: {description: it is ignored}
runs:
  using: composite
  steps:
    - shell: bash
      env:
        WANTED: ${{ inputs.go-version }} ${{ inputs.check-latest }}
      run: |
        [[ $WANTED =~ ^1\.[0-9]+\ true$ ]] || { echo "setup-go: \"$WANTED\" does not select the newest patch"; exit 1; }
        echo "$GITHUB_ACTION_PATH" >>"$GITHUB_PATH"
        echo GOTOOLCHAIN=local >>"$GITHUB_ENV"
