# A health check: 0 is healthy, 1 degraded, 2 a warning, all of them fine; any
# other exit code fails the run. A check changes nothing, so it never refreshes
# anybody and never counts as something to do.
name: example-health
resources:
  - exec:
      - disk:
          description: how full the disk is
          provider: shell
          command: |
            set -u -o pipefail
            used=$(df -P . | awk 'NR == 2 { sub("%", "", $5); print $5 }') || exit 3
            echo "disk: $used% used"
            [ "$used" -lt 90 ] || exit 2
            [ "$used" -lt 75 ] || exit 1
          returns: [0, 1, 2]
          unchanged: true
          timeout: 10s
          tries: 3
          logoutput: true
      - name-resolution:
          command: getent hosts localhost
          path: [/usr/bin, /bin]
          unchanged: true
          ignore_failure: true
