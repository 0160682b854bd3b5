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
      the release of the tag by which the action is used, else a build in every job. To download from a mirror, set
      SETTLE_RELEASES to its URL, without the version directory. A self-hosted runner needs version 2.327.1 or later
    default: ""
  checksum:
    description: >-
      the SHA-256 of the release's archive for this runner, with or without sha256:. With it, the action runs that release
      or fails. Default: the checksum in the release's SHA256SUMS
    default: ""
  command:
    description: >-
      apply, plan, validate, task or undo. undo runs without a confirmation, and writes no annotations, summary or outputs
    default: apply
  manifest:
    description: the manifest, or several, separated by spaces. task and undo take one
    default: settle.yaml
  args:
    description: >-
      more flags, split at spaces and without quoting, such as --report html=settle.html. For task, also the names and
      their values, as in deploy tag=v2
    default: ""
  plan:
    description: >-
      the file of a saved plan. The command plan writes it, and apply does exactly that or exits 69. Over ssh it is one
      file for all hosts. Apply it on the ref that made it; a pull request counts as its base branch
    default: ""
  state-key:
    description: >-
      keep the state in the cache under this name. Every command except plan and validate saves it, also after a failure.
      For runners that are discarded after the job; a machine that settle manages keeps its state itself. Without a cache,
      reloads and subscribers of files run once more, unless the manifest sets on_missing_state. Pull requests can read
      the cache, so settle keeps secrets out of the state.

      Give each manifest, and each job of a matrix, its own key. With a --state-dir below .settle-state, the action cannot
      detect an outdated state.

      While settle runs, the state is in RUNNER_TEMP, unless args or plan names .settle-state. Between steps it is
      .settle-state in the checkout, so exclude it from what a later step publishes. Such a step can read it with
      --state-dir .settle-state, but its changes are not saved
    default: ""
  stream:
    description: >-
      true prints the output of commands while they run. Default: the job's SETTLE_STREAM, else false. Releases before
      0.8 ignore it
    default: ""
  as-root:
    description: >-
      true runs settle as root, with the job's variables and PATH. It needs sudo without a password, and cannot be combined
      with state-key. For root on other hosts, put --sudo in args instead. Saved plans and reports belong to the runner's user. Other new files in the checkout belong to root,
      and the next job may be unable to delete them.

      HOME, USER and LOGNAME are root's, so the state is in /var/lib/settle, and the default key of encrypted values is in
      root's home. SETTLE_IDENTITY names another key
    default: "false"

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
    - id: inputs
      shell: bash
      env:
        AS_ROOT: ${{ inputs.as-root }}
        STATE_KEY: ${{ inputs.state-key }}
      run: |
        case $AS_ROOT,$STATE_KEY in
        false,* | ,* | true,) exit 0 ;;
        true,*) echo "::error::as-root cannot be combined with state-key, because the cache cannot read root's state: remove one of them" ;;
        *) echo "::error::as-root must be true or false" ;;
        esac
        exit 64
    - id: get
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        CHECKSUM: ${{ inputs.checksum }}
        REF: ${{ github.action_ref }}
      run: |
        "$GITHUB_ACTION_PATH/.packaging/fetch" "$RUNNER_TEMP/settle-bin"
        echo "$RUNNER_TEMP/settle-bin" >>"$GITHUB_PATH"
    - id: go
      if: steps.get.outputs.from == 'source'
      shell: bash
      run: | # setup-go puts its Go first in PATH, so keep a way to that of the job
        awk '$1 == "go" { split($2, v, "."); print "version=" v[1] "." v[2] }' "$GITHUB_ACTION_PATH/go.mod" >>"$GITHUB_OUTPUT"
        echo "toolchain=${GOTOOLCHAIN-}" >>"$GITHUB_OUTPUT"
        mkdir -p "$RUNNER_TEMP/settle-go"
        for name in go gofmt; do
          own=$RUNNER_TEMP/settle-go/$name
          if found=$(command -v "$name") && [ "$found" != "$own" ]; then
            printf '#!/usr/bin/env bash\nexec %q "$@"\n' "$found" >"$own" && chmod +x "$own"
          fi
        done
    - if: steps.get.outputs.from == 'source'
      uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
      with:
        go-version: ${{ steps.go.outputs.version }}
        check-latest: true # the newest patch
        cache: false
    - if: steps.get.outputs.from == 'source'
      shell: bash
      run: |
        unset GOOS GOARCH # the job may compile for another system
        GOTOOLCHAIN=local go build -C "$GITHUB_ACTION_PATH" -o "$RUNNER_TEMP/settle-bin/settle" ./cmd/settle
    - if: always() && steps.go.outputs.version != ''
      shell: bash
      env:
        TOOLCHAIN: ${{ steps.go.outputs.toolchain }}
      run: | # setup-go has set GOTOOLCHAIN for the whole job. A step cannot unset it, but Go ignores an empty value
        echo "GOTOOLCHAIN=$TOOLCHAIN" >>"$GITHUB_ENV"
        echo "$RUNNER_TEMP/settle-go" >>"$GITHUB_PATH"
    - id: state
      if: inputs.state-key != ''
      shell: bash
      env:
        STATE_KEY: ${{ inputs.state-key }}
        RUN: ${{ github.run_id }}-${{ github.run_attempt }}
      run: |
        # Caches are found by prefix: with its length, site is not the start of site-eu.
        prefix=settle.${#STATE_KEY}.$STATE_KEY-
        echo "prefix=$prefix" >>"$GITHUB_OUTPUT"
        # A cache cannot be changed, so each step saves one of its own.
        echo "key=$prefix$RUN-$RANDOM.$RANDOM.$RANDOM" >>"$GITHUB_OUTPUT"
        # An earlier step of this job may have left the state of another key.
        last=$RUNNER_TEMP/settle-state-key
        if [ -e "$last" ] && [ "$(cat "$last")" != "$STATE_KEY" ]; then rm -rf .settle-state; fi
        printf %s "$STATE_KEY" >"$last"
    - id: restore
      if: inputs.state-key != ''
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: .settle-state
        key: ${{ steps.state.outputs.key }}
        restore-keys: ${{ steps.state.outputs.prefix }}
    - id: older # version 0.1 saved settle-KEY-RUN-ATTEMPT; a digit after the key leaves most longer keys out
      if: inputs.state-key != '' && steps.restore.outputs.cache-matched-key == ''
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: .settle-state
        key: settle-${{ inputs.state-key }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: |
          settle-${{ inputs.state-key }}-9
          settle-${{ inputs.state-key }}-8
          settle-${{ inputs.state-key }}-7
          settle-${{ inputs.state-key }}-6
          settle-${{ inputs.state-key }}-5
          settle-${{ inputs.state-key }}-4
          settle-${{ inputs.state-key }}-3
          settle-${{ inputs.state-key }}-2
          settle-${{ inputs.state-key }}-1
    # A saved plan is valid only with the random .key of its state, and the plan creates that file if it is missing.
    # A plan must not save the state, which could hide the newer state of an apply. So it saves .key alone, in a cache
    # that is named after the plan file. The apply of that file restores .key if the state has none.
    - id: wanted # it first discards a cache of version 0.1 that belongs to another state-key
      if: inputs.state-key != ''
      shell: bash
      env:
        COMMAND: ${{ inputs.command }}
        PLAN: ${{ inputs.plan }}
        STATE_KEY: ${{ inputs.state-key }}
        OLDER: ${{ steps.older.outputs.cache-matched-key }}
      run: |
        if [ -n "$OLDER" ] && ! [[ ${OLDER#"settle-$STATE_KEY-"} =~ ^[0-9]+-[0-9]+$ ]]; then
          rm -rf .settle-state # it is the state of a longer key, such as site-2
        fi
        if [ "$COMMAND" = apply ] && [ -f "$PLAN" ] && [ ! -e .settle-state/.key ]; then
          if [ ! -e .settle-state ]; then # as settle creates it
            (umask 077 && mkdir .settle-state && echo '*' >.settle-state/.gitignore)
          fi
          echo "key=settle.plan.$STATE_KEY.$(cksum <"$PLAN" | awk '{ print $1 "." $2 }')" >>"$GITHUB_OUTPUT"
        fi
    - if: steps.wanted.outputs.key != ''
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: .settle-state/.key
        key: ${{ steps.wanted.outputs.key }}
    # A command that publishes the checkout must not publish the state, so the state is elsewhere while settle runs.
    # The step "back" moves it back: the path is a part of a cache's identity, and later steps of the job may use it.
    - id: move
      if: inputs.state-key != ''
      shell: bash
      env:
        COMMAND: ${{ inputs.command }}
        KEY: ${{ steps.state.outputs.key }}
        PLAN: ${{ inputs.plan }}
        DEFAULT: refs/heads/${{ github.event.repository.default_branch }}
      run: |
        dir=$(mktemp -d "$RUNNER_TEMP/settle.XXXXXX")/.settle-state
        echo "dir=$dir" >>"$GITHUB_OUTPUT"
        if [ -e .settle-state ]; then mv .settle-state "$dir"; fi
        shopt -s nullglob
        set -- "$dir"/*/journal
        # A job reads only the caches of its own ref and of the default branch, so it misses the applies of other refs.
        # The state is current only if this branch saved it, or this attempt of a tag's job: tags deploy in any order.
        ref=$GITHUB_REF
        if [ "$GITHUB_REF_TYPE" = tag ]; then ref=$GITHUB_REF@$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT; fi
        case $COMMAND in plan | validate) saves=false ;; *) saves=true ;; esac
        echo "saves=$saves" >>"$GITHUB_OUTPUT"
        if [ "$saves" = false ] || [ -n "$PLAN" ]; then # the plan of a pull request is for its base branch
          if [ -n "$GITHUB_BASE_REF" ]; then ref=refs/heads/$GITHUB_BASE_REF; fi
        fi
        if [ "$DEFAULT" = refs/heads/ ]; then DEFAULT=$GITHUB_REF; fi # a schedule names no branch, and runs on the default
        saver=$(cat "$dir/.ref" 2>/dev/null || echo "$DEFAULT")
        umask 077
        if [ "$saver" != "$ref" ]; then # a plan and its apply write the same text, or the saved plan would be refused
          for journal; do
            grep -qsF "saved by $saver" "${journal%/*}/outdated" || echo "saved by $saver" >>"${journal%/*}/outdated"
          done
        fi
        if [ "$saves" = false ]; then exit 0; fi
        if [ ! -e "$dir" ]; then mkdir "$dir" && echo '*' >"$dir/.gitignore"; fi # as settle creates it
        echo "$ref" >"$dir/.ref"
        if [ $# = 0 ]; then exit 0; fi
        # Cache a copy that is marked as outdated. The next job restores it if this job never saves its state.
        echo "copy=$KEY-before" >>"$GITHUB_OUTPUT"
        cp -pR "$dir" .settle-state
        for journal in .settle-state/*/journal; do echo "$KEY" >"${journal%/*}/outdated"; done
    - if: steps.move.outputs.copy != ''
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: .settle-state
        key: ${{ steps.move.outputs.copy }}
    - if: always() && steps.move.outputs.copy != ''
      shell: bash
      run: chmod -R u+w .settle-state && rm -rf .settle-state # a backup can have read-only directories
    - id: lookup # a failed save only warns
      if: steps.move.outputs.copy != ''
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: .settle-state
        key: ${{ steps.move.outputs.copy }}
        lookup-only: true
    # If this job cannot save, earlier jobs may have failed to save too, so the restored state may lack their applies.
    # It is no error, because a saved cache can take minutes to appear.
    - id: unconfirmed
      if: steps.move.outputs.copy != '' && steps.lookup.outputs.cache-matched-key == ''
      shell: bash
      env:
        PLAN: ${{ inputs.plan }}
        STATE: ${{ steps.move.outputs.dir }}
      run: |
        effect="the next job could lose a refresh or a hold"
        if [ -z "$PLAN" ]; then # a new mark would make settle refuse the saved plan
          umask 077
          for journal in "$STATE"/*/journal; do echo unconfirmed >>"${journal%/*}/outdated"; done
          effect="it counts as outdated: by default, reloads, subscribers of files and commands with inputs run once more, and $effect"
        fi
        echo "::warning::could not confirm that the state is in the cache, so $effect. If this repeats, the cache is read-only: give the job cache-mode: write"
    - id: settle
      shell: bash
      # The inputs are not written into the script, where a title or a branch could become part of it.
      # Commands inherit the job's variables, such as ARGS, so each name that this step sets begins with SETTLE_.
      env:
        SETTLE_ACTION_COMMAND: ${{ inputs.command }}
        SETTLE_ACTION_MANIFEST: ${{ inputs.manifest }}
        SETTLE_ACTION_ARGS: ${{ inputs.args }}
        SETTLE_ACTION_PLAN: ${{ inputs.plan }}
        SETTLE_ACTION_STREAM: ${{ inputs.stream }}
        SETTLE_ACTION_AS_ROOT: ${{ inputs.as-root }}
        SETTLE_ACTION_STATE: ${{ steps.move.outputs.dir }}
      run: |
        set -f
        if [ -n "$SETTLE_ACTION_STREAM" ]; then # not a flag, which releases before 0.8 would refuse
          export SETTLE_STREAM=$SETTLE_ACTION_STREAM
        fi
        if [ -n "$SETTLE_ACTION_STATE" ]; then # GitHub removes a cache that is not used for a week
          export SETTLE_STATE_DIR=$SETTLE_ACTION_STATE SETTLE_ON_MISSING_STATE=${SETTLE_ON_MISSING_STATE:-refresh}
          # A flag such as --state-dir needs the state in the checkout.
          if [[ "$SETTLE_ACTION_ARGS $SETTLE_ACTION_PLAN" == *.settle-state* ]]; then
            if [ -e "$SETTLE_STATE_DIR" ]; then mv "$SETTLE_STATE_DIR" .; fi
            SETTLE_STATE_DIR=$PWD/.settle-state
          fi
        fi
        case $SETTLE_ACTION_COMMAND in
        plan) set -- ${SETTLE_ACTION_PLAN:+"--out=$SETTLE_ACTION_PLAN"} ;;
        *) set -- ${SETTLE_ACTION_PLAN:+"--plan=$SETTLE_ACTION_PLAN"} ;;
        esac
        if [ "$SETTLE_ACTION_COMMAND" = undo ] && [[ $SETTLE_ACTION_ARGS != *--dry-run* ]]; then
          set -- "$@" --yes # nobody can answer a prompt in a job
        fi
        if [ "$SETTLE_ACTION_COMMAND" = task ]; then # --file comes first, because the words after -- go to the task
          set -- "$@" ${SETTLE_ACTION_MANIFEST:+"--file=$SETTLE_ACTION_MANIFEST"} $SETTLE_ACTION_ARGS
        else
          set -- "$@" $SETTLE_ACTION_ARGS $SETTLE_ACTION_MANIFEST
        fi
        set -- settle "$SETTLE_ACTION_COMMAND" "$@"
        if [ "$SETTLE_ACTION_AS_ROOT" = true ]; then set -- "$GITHUB_ACTION_PATH/.packaging/as-root" "$@"; fi
        # A runner that cancels the job sends its signals only to the step's process, so settle replaces the shell.
        # The runner reads stdout and stderr separately. As one stream, the lines of the log keep their order.
        exec "$@" 2>&1
    - id: back
      if: always() && steps.move.outputs.dir != ''
      shell: bash
      env:
        STATE: ${{ steps.move.outputs.dir }}
      run: |
        if [ -e "$STATE" ] && [ -e .settle-state ]; then # a command has created it
          cp -pR "$STATE" .
        elif [ -e "$STATE" ]; then
          mv "$STATE" .
        fi
        # The mark "unconfirmed" is only for this job: if the next job restores this state, the save has worked.
        for mark in .settle-state/*/outdated; do
          if [ "$(cat "$mark" 2>/dev/null)" = unconfirmed ]; then rm "$mark"; fi
        done
    - if: always() && steps.back.outcome == 'success' && steps.move.outputs.saves == 'true'
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: .settle-state
        key: ${{ steps.state.outputs.key }}
    - id: first # without an earlier state there was no copy, so nothing has tested the cache yet
      if: always() && steps.back.outcome == 'success' && steps.move.outputs.saves == 'true' && steps.move.outputs.copy == ''
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: .settle-state
        key: ${{ steps.state.outputs.key }}
        lookup-only: true
    - if: always() && steps.first.outcome == 'success' && steps.first.outputs.cache-matched-key == ''
      shell: bash
      run: |
        echo "::warning::could not confirm that the state is in the cache, so the next job could start without a state: by default, reloads, subscribers of files and commands with inputs then run once more. If this repeats, the cache is read-only: give the job cache-mode: write"
    - id: planned # also after a failure, because --detailed-exitcode makes a plan with changes exit 2
      if: always() && steps.state.outputs.key != '' && inputs.command == 'plan'
      shell: bash
      env:
        PLAN: ${{ inputs.plan }}
        STATE_KEY: ${{ inputs.state-key }}
      run: |
        if [ -f "$PLAN" ] && [ -e .settle-state/.key ]; then
          echo "key=settle.plan.$STATE_KEY.$(cksum <"$PLAN" | awk '{ print $1 "." $2 }')" >>"$GITHUB_OUTPUT"
        fi
    - if: always() && steps.planned.outputs.key != ''
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: .settle-state/.key
        key: ${{ steps.planned.outputs.key }}
