name: restore a cache
description: >-
  Stands in for actions/cache/restore. As on GitHub, it tries all keys as prefixes in the job's branch before it tries
  main, and takes the newest match that was saved with the same path
inputs:
  path: {description: "files or directories, one on each line"}
  key: {description: the first prefix}
  restore-keys: {description: "further prefixes, one on each line", default: ""}
  lookup-only: {description: true restores nothing, default: "false"}
outputs:
  cache-matched-key:
    description: the name of the restored cache
    value: ${{ steps.search.outputs.key }}
runs:
  using: composite
  steps:
    - id: search
      shell: bash
      env:
        CACHE_PATH: ${{ inputs.path }}
        CACHE_KEYS: ${{ inputs.key }} ${{ inputs.restore-keys }}
        LOOKUP_ONLY: ${{ inputs.lookup-only }}
      run: |
        if [ "$LOOKUP_ONLY" = true ] && [ -e /srv/ci/slow ]; then exit 0; fi # the new cache has not appeared yet
        for ref in "$GITHUB_REF" refs/heads/main; do
          for prefix in $CACHE_KEYS; do
            entry=$(grep -lsF "$ref ${CACHE_PATH//$'\n'/,} $prefix" /srv/ci/caches/*.entry | tail -n 1) || continue
            [ "$LOOKUP_ONLY" = true ] || tar -xf "${entry%.entry}.tar"
            echo "key=$(cut -d' ' -f3 "$entry")" >>"$GITHUB_OUTPUT"
            exit 0
          done
        done
