name: save a cache
description: Stands in for actions/cache/save. As on GitHub, a cache belongs to the job's branch and is never replaced
inputs:
  path: {description: one file or directory}
  key: {description: the name of the cache}
runs:
  using: composite
  steps:
    - shell: bash
      env:
        CACHE_PATH: ${{ inputs.path }}
        CACHE_KEY: ${{ inputs.key }}
      run: |
        [ -e "$CACHE_PATH" ] || exit 0
        if [ -e /srv/ci/read-only ]; then echo "::warning::the cache is read-only" && exit 0; fi
        entry="$GITHUB_REF $CACHE_PATH $CACHE_KEY"
        if grep -qsxF "$entry" /srv/ci/caches/*.entry; then exit 0; fi
        cache=/srv/ci/caches/$(date +%s%N)
        tar -cf "$cache.tar" "$CACHE_PATH"
        echo "$entry" >"$cache.entry"
