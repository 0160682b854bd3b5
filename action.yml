name: settle
description: Bring a machine into the state that a manifest declares, or show what that would change
author: the settle authors
branding:
  icon: check-circle
  color: green

inputs:
  version:
    description: >-
      the release to download, such as 1.2.3, or source to build the code of this action. Default: settle in PATH, else
      the release of the tag by which the action is used, else a build
    default: ""
  checksum:
    description: >-
      the SHA-256 of the release's archive for this runner. With it, the action runs that release or fails. Default: the
      checksum in the release's SHA256SUMS
    default: ""
  command:
    description: apply, plan or validate
    default: apply
  manifest:
    description: the manifest, or several, separated by spaces
    default: settle.yaml
  args:
    description: more flags, separated by spaces, such as --report html=settle.html
    default: ""
  state-key:
    description: >-
      keep the state of applies in the cache under this name, also after a failure. For runners that are discarded after
      the job; a machine that settle manages keeps its state itself
    default: ""

outputs:
  changed:
    description: how many resources were changed
    value: ${{ steps.settle.outputs.changed }}
  failed:
    description: how many resources failed
    value: ${{ steps.settle.outputs.failed }}
  pending:
    description: how many resources a plan would change
    value: ${{ steps.settle.outputs.pending }}
  has_changes:
    description: whether a plan found something to do
    value: ${{ steps.settle.outputs.has_changes }}

runs:
  using: composite
  steps:
    - id: get
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        CHECKSUM: ${{ inputs.checksum }}
        REF: ${{ github.action_ref }}
      run: |
        "$GITHUB_ACTION_PATH/.packaging/fetch" "$RUNNER_TEMP/settle-bin"
        echo "$RUNNER_TEMP/settle-bin" >>"$GITHUB_PATH"
    - if: steps.get.outputs.from == 'source'
      uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
      with:
        go-version-file: ${{ github.action_path }}/go.mod
        cache: false
    - if: steps.get.outputs.from == 'source'
      shell: bash
      run: go build -C "$GITHUB_ACTION_PATH" -o "$RUNNER_TEMP/settle-bin/settle" ./cmd/settle
    - if: inputs.state-key != ''
      uses: actions/cache/restore@5a3ec84eff668545956fd18022155c47e93e2684 # v4.2.3
      with:
        path: .settle-state
        key: settle-${{ inputs.state-key }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: settle-${{ inputs.state-key }}-
    - id: settle
      shell: bash
      env: # not written into the script, where a title or a branch could become part of it
        COMMAND: ${{ inputs.command }}
        MANIFEST: ${{ inputs.manifest }}
        ARGS: ${{ inputs.args }}
        STATE_KEY: ${{ inputs.state-key }}
      run: |
        set -f
        if [ -n "$STATE_KEY" ]; then export SETTLE_STATE_DIR=$PWD/.settle-state; fi
        settle "$COMMAND" $ARGS $MANIFEST
    - if: always() && inputs.state-key != '' && inputs.command == 'apply'
      uses: actions/cache/save@5a3ec84eff668545956fd18022155c47e93e2684 # v4.2.3
      with:
        path: .settle-state
        key: settle-${{ inputs.state-key }}-${{ github.run_id }}-${{ github.run_attempt }}
