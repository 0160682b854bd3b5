# A project's own type with a program.
- name: settings with a secret
  files: &folder
    types/setting/type.yaml: |
      vars:
        value: {type: string}
        token: {type: string, secret: true}
        user: {type: string}
        store: "@DIR@/store"
      program: setting.sh
      run_as: ${var.user}
      identity: [name, store]
      prune: true
      undo: true
    types/setting/setting.sh: |
      file=$SETTLE_PROP_store/$SETTLE_PROP_name
      case $1 in
      get) if [ -e "$file" ]; then echo ensure=present; cat "$file"; else echo ensure=absent; fi ;;
      set) printf 'value=%s\ntoken=%s\nuser=%s\n' "$SETTLE_PROP_value" "$SETTLE_PROP_token" "$(id -nu)" >"$file" ;;
      remove) rm "$file" ;;
      esac
  setup: mkdir store; printf 'value=old\ntoken=hunter2-of-before\n' >store/found
  resources: |
    - setting:
        - made: {value: one, token: hunter2-of-the-program}
        - found: {value: new, token: hunter2-of-the-program}
        - private: {value: hunter2-of-the-sensitive, sensitive: true}
  shows: [value one, value old → new, token differs]
  secret: hunter2-of
  edit: echo '# edited' >>types/setting/setting.sh
  verify: grep -x value=one store/made && grep -x value=new store/found
  undone: test ! -e store/made && grep -x value=old store/found && grep -qx token=hunter2-of-before store/found
  drift: sed -i s/value=one/value=two/ store/made
  then:
    - do: sed -i s/of-the-program/of-the-second/ settle.yaml
      shows: [token differs]
      verify: grep -q second store/made
      undone: grep -q of-the-program store/made
    - do: sed -i s/made:/renamed:/ settle.yaml
      verify: test -e store/made && test -e store/renamed
  pruned: test "$(ls store)" = found

- name: another user
  machine: true
  files: *folder
  setup: mkdir -m 777 store; chmod 700 types
  resources: |
    - setting: [mine: {value: one, user: keeper}]
    - user: [keeper: {}]
  may_run: [setting#mine]
  verify: test "$(stat -c %U store/mine)" = keeper && test -z "$(ls -d /tmp/settle-setting-* 2>/dev/null)"
  pruned: test ! -e store/mine && ! id keeper

- name: without rights
  machine: true
  files: *folder
  setup: mkdir -m 777 store
  resources: |
    - setting: [mine: {value: one, user: daemon}]
  rights: only root may

- name: one object twice
  files:
    types/port/type.yaml: "{vars: {number: 0}, identity: [number], program: port.sh}"
    types/port/port.sh: ""
  resources: |
    - port:
        - web: {number: 80}
        - http: {number: 80}
  conflict: [port#web, port#http]

- name: a setting that was made by hand
  files: *folder
  by_hand: mkdir store; echo value=one >store/mine
  resources: "- setting: [mine: {value: one}]"
