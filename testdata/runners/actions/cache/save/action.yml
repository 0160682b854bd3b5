name: save a cache
description: Stands in for actions/cache/save. As on GitHub, a cache belongs to the job's branch and is never replaced
inputs:
  path: {description: "files or directories, one on each line"}
  key: {description: the name of the cache}
runs:
  using: composite
  steps:
    - shell: bash
      env:
        CACHE_PATH: ${{ inputs.path }}
        CACHE_KEY: ${{ inputs.key }}
      run: |
        for path in $CACHE_PATH; do [ -e "$path" ] || exit 0; done
        if [ -e /srv/ci/read-only ]; then echo "::warning::the cache is read-only" && exit 0; fi
        entry="$GITHUB_REF ${CACHE_PATH//$'\n'/,} $CACHE_KEY"
        if grep -qsxF "$entry" /srv/ci/caches/*.entry; then exit 0; fi
        cache=/srv/ci/caches/$(date +%s%N)
        tar -cf "$cache.tar" $CACHE_PATH
        echo "$entry" >"$cache.entry"
