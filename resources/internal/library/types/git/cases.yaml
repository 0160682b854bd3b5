- name: a checkout through its life
  files:
    commit: &commit |
      cd "$1"; echo "$2" >version; git add version
      git -c user.name=test -c user.email=test@example.org commit -qm "$2"
      [ -z "${3-}" ] || git -c user.name=test -c user.email=test@example.org tag -am "$3" "$3"
  setup: git init -qb main origin; sh commit origin 1 v1; sh commit origin 2
  resources: |
    - git:
        - app: {path: "@DIR@/it's $a 5% \\app", url: "@DIR@/origin", ref: v1}
        - "@DIR@/deep/tip": {url: "file://@DIR@/origin", depth: 1}
  shows: [(v1), (HEAD)]
  waives: {edit: it reads no file of the project}
  verify: grep -x 1 it*/version && grep -x 2 deep/tip/version
  drift: git -C it* -c advice.detachedHead=false fetch -q origin main && git -C it* checkout -q origin/main
  then:
    - do: sh commit origin 3 v3; sed -i s/v1/v3/ settle.yaml
      shows: [" → ", (v3)]
      verify: grep -x 3 it*/version && grep -x 3 deep/tip/version
    - do: "sed -i 's/depth: 1/update: false/' settle.yaml; mv origin moved" # neither has to ask
      stable: true
    - {do: mv moved origin; sed -i s/v3/v9/ settle.yaml, refused: has no tag or branch v9}
    - do: sed -i s/v9/v1/ settle.yaml; echo edited | tee it*/version
      refused: has local changes in version
      verify: grep -x edited it*/version
    - {do: 'sh commit it* mine', refused: has local commits, verify: grep -x mine it*/version}
    - do: "sed -i 's/ref: v1/ref: v1, force: true/' settle.yaml"
      shows: [local commits are discarded]
      verify: grep -x 1 it*/version
    - do: |
        git clone -q origin fork; sh commit fork 4
        sed -i "/app:/ {s/origin/fork/; s/v1/'$(git -C fork rev-parse --short=10 HEAD)'/}" settle.yaml
      shows: [/fork]
      verify: grep -x 4 it*/version
    - resources: &gone |
        - git: ["@DIR@/deep/tip": {ensure: absent}]
      do: touch deep/tip/upload
      refused: has local changes in upload
    - {resources: *gone, do: rm deep/tip/upload, verify: test ! -e deep/tip && test -d it*/.git}
    - resources: |
        - git: ["@DIR@/deep": {url: "@DIR@/origin"}]
      do: touch deep/data
      refused: is neither empty nor a checkout
  kept: [git#app]

- name: as a user, with a password
  offline: true
  files:
    commit: *commit
    server.py: |
      import base64, http.server
      class Handler(http.server.SimpleHTTPRequestHandler):
          def do_GET(self):
              if self.headers["Authorization"] == "Basic " + base64.b64encode(b"ci:hunter2-of-git $'%").decode():
                  return super().do_GET()
              self.send_response(401)
              self.send_header("WWW-Authenticate", "Basic")
              self.end_headers()
      http.server.HTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
  setup: |
    git init -qb main origin; sh commit origin 1 v1; git -C origin update-server-info
    useradd -M shop; useradd -M other
    systemd-run -q --working-directory=@DIR@/origin /usr/bin/python3 @DIR@/server.py
    timeout 60 sh -c 'until ss -ltn | grep -q :8000; do sleep 0.05; done'
  resources: |
    - file: [/srv/shop/.env: {content: "A=1\n"}]
    - git: [/srv/shop: {url: "http://127.0.0.1:8000/.git", ref: main, user: shop, username: ci, password: "hunter2-of-git $'%"}]
  may_run: [file#/srv/shop/.env]
  rights: only root may
  secret: hunter2-of-git
  verify: test "$(stat -c %U /srv/shop /srv/shop/version | uniq)" = shop && ! grep -r hunter2 /srv/shop
  then:
    - do: "sed -i 's/user: shop/user: other/' settle.yaml"
      shows: [user shop → other]
      verify: test "$(stat -c %U /srv/shop /srv/shop/version /srv/shop/.env | uniq | xargs)" = "other root"

- name: one path twice
  resources: |
    - git:
        - a: {path: /srv/app, url: /one}
        - b: {path: /srv/app, url: /one}
  conflict: [git#a, git#b]
