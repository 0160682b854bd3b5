- name: a program gets its text unchanged, and writes only where it may
  machine: true
  setup: install -d -m 777 "/srv/100% app" /srv/closed
  resources: |
    - app:
        - worker:
            cwd: /srv/100% app
            writable: /srv/100% app
            environment: {TEXT: "a \"b\" \\n $c `d` %h 'é'\nnext ", DEBUG: true}
            command: |
              touch /srv/closed/file || true
              printf '%s\n' "$TEXT" "$(id -un) $DEBUG" >out
              cp out "$HOME"
              exec sleep infinity
  may_run: [service#app-worker]
  files:
    expected: "a \"b\" \\n $c `d` %h 'é'\nnext \nworker true\n"
  verify: |
    timeout 60 sh -c 'until cmp -s expected /var/lib/app-worker/out; do sleep 0.1; done'
    systemctl is-active app-worker
    test ! -e /srv/closed/file
    test "$(stat -c %a /etc/default/app-worker)" = 600
  then:
    - do: |
        systemctl kill -s KILL app-worker
        timeout 60 sh -c 'until systemctl -q is-active app-worker && settle check | grep "app-worker.service has crashed"; do sleep 0.5; done'
        systemctl restart app-worker
      faults: []
    - do: chmod -R a-w "/srv/100% app"
      faults: [check:app#worker/writes]
    - do: chmod -R a+w "/srv/100% app"
      faults: []
  undone: |
    rm "/srv/100% app/out"
    ! systemctl is-active app-worker
  pruned: |
    test -z "$(find /etc/systemd/system /etc/default -name 'app-worker*')"
    test -s /var/lib/app-worker/out
    ! systemctl is-active app-worker
