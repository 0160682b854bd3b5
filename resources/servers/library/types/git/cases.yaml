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
      undone: grep -x 1 it*/version && grep -x 2 deep/tip/version && git -C deep/tip symbolic-ref HEAD
    - do: | # a push during a run is no failure of that run
        cp settle.yaml pushed.yaml
        echo '- exec: [push: {command: sh commit origin 3b}]' >>pushed.yaml; settle apply pushed.yaml
      verify: grep -x 3 it*/version && grep -x 3b deep/tip/version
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

- name: what only the checkout has
  files:
    commit: *commit
  setup: |
    git init -qb main origin; echo '*.ini' >origin/.gitignore; git -C origin add .; sh commit origin 1 v1; git -C origin branch release
    git clone -q origin fork; sh commit fork fork v2; sh commit origin 2 v2
  resources: |
    - git: ["@DIR@/app": {url: "@DIR@/origin", ref: refs/tags/v2}]
  by_hand: git clone -q -c advice.detachedHead=false -b v2 @DIR@/origin app
  verify: grep -x 2 app/version
  then:
    - do: git -C app tag deployed; git -C app for-each-ref --format='%(objectname) %(refname) %(symref)' refs/tags refs/remotes >refs; sed -i 's,origin,fork,; s,refs/tags/v2,v1,' settle.yaml
      verify: grep -x 1 app/version
      undone: git -C app for-each-ref --format='%(objectname) %(refname) %(symref)' refs/tags refs/remotes | diff refs -
    - {do: sed -i s/v1/v2/ settle.yaml, verify: grep -x fork app/version}
    - {do: git -C fork branch release v1; sed -i s/v2/release/ settle.yaml, verify: grep -x 1 app/version}
    - do: git -C fork branch -m release release/2; git -C fork branch -f release/2 v2; sed -i s,release,release/2, settle.yaml
      verify: grep -x fork app/version
      undone: grep -x 1 app/version && git -C app symbolic-ref HEAD | grep -x refs/heads/release
    - do: |
        echo example >fork/site.ini; git -C fork add -f site.ini; sh commit fork 3 v3
        echo only-copy >app/site.ini; touch app/other.ini; sed -i s,release/2,v3, settle.yaml
      refused: v3 would overwrite site.ini, which
      verify: grep -x only-copy app/site.ini && ! git -C app cat-file -e "$(git -C fork rev-parse HEAD)"
    - do: "sed -i 's/v3/v3, force: true/' settle.yaml"
      shows: [app/site.ini]
      verify: grep -x example app/site.ini && test -e app/other.ini && grep -rq only-copy state
    - do: git -C app update-index --assume-unchanged .gitignore; echo only-edit >>app/.gitignore; sed -i 's/v3, force/v2, force/' settle.yaml
      shows: [app/.gitignore]
      verify: grep -rq only-edit state
    - do: "sed -i 's/v2, force: true/abcdef0123/' settle.yaml"
      refused: has no commit abcdef0123
    - do: "sed -i 's/ref: abcdef0123/ensure: absent/' settle.yaml; echo only-data >app/other.ini"
      refused: has other.ini, which git does not track
      verify: test -e app/other.ini
    - {do: mv app/other.ini .; git -C app worktree add -q --detach ../second, refused: of other worktrees, verify: git -C second status}
    - {do: mv other.ini app; git -C app worktree remove ../second; sh commit app hotfix mine, refused: has local commits under a tag, verify: test -e app/other.ini}
    - do: "sed -i 's/ensure: absent/&, force: true/' settle.yaml; git -C app update-index --skip-worktree version; echo only-version >app/version"
      shows: [app/other.ini]
      verify: test ! -e app
    - do: "sed -i 's/absent, force: true/absent/' settle.yaml; settle restore last"
      refused: has local changes
      verify: grep -x only-data app/other.ini && grep -x only-version app/version && git -C app show mine:version | grep -x hotfix

- name: a file resource sets the mode of a script
  files: {commit: *commit}
  setup: git init -qb main origin; sh commit origin 1
  resources: |
    - git: ["@DIR@/app": {url: "@DIR@/origin"}]
    - file: ["@DIR@/app/version": {mode: "0755", require: "git#@DIR@/app"}]
  may_run: ["*"]
  waives: {edit: it reads no file of the project}
  verify: test -x app/version
  then:
    - do: echo >origin/tool; git -C origin add tool; sh commit origin 2
      verify: grep -x 2 app/version && test -x app/version && test ! -x app/tool
    - do: chmod +x origin/tool; git -C origin add tool; sh commit origin 2
      verify: test -x app/tool

- name: as a user, with a password
  offline: true
  shares: checkouts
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

- name: with a deploy key and a submodule
  offline: true
  shares: checkouts
  packages: openssh-server
  files: {commit: *commit}
  setup: |
    useradd -M deploy; ssh-keygen -qN '' -t ed25519 -f "the key"; ssh-keygen -qN '' -t ed25519 -f server; chown deploy "the key"
    mkdir -p /run/sshd
    /usr/sbin/sshd -f /dev/null -h @DIR@/server -o ListenAddress=127.0.0.1:2222 -o KexAlgorithms=curve25519-sha256 -o StrictModes=no -o 'AuthorizedKeysFile="@DIR@/the key.pub"' -o UsePAM=yes -o PidFile=@DIR@/sshd.pid
    timeout 60 sh -c 'until ss -ltn | grep -q :2222; do sleep 0.05; done'
    git init -qb main lib; sh commit lib lib; git init -qb main origin
    git -C origin -c protocol.file.allow=always submodule -q add ../lib; sh commit origin 1 v1
    sed -i "s,ssh-ed25519 AAAAx,$(cat server.pub)," settle.yaml
  resources: |
    - git: [/srv/deploy/app: {url: "ssh://root@127.0.0.1:2222@DIR@/origin", ref: main, user: deploy, key_file: "@DIR@/the key", host_key: ssh-ed25519 AAAAx}]
  verify: grep -x lib /srv/deploy/app/lib/version
  then:
    - {do: find /srv/deploy/app/lib -mindepth 1 -delete, shows: ["submodules are missing: lib"], verify: grep -x lib /srv/deploy/app/lib/version}
    - do: |
        echo only-copy >/srv/deploy/app/lib/site.ini; echo example >lib/site.ini; git -C lib add .; sh commit lib 2
        git -C origin/lib pull -q; git -C origin add lib; sh commit origin 2; sed -i 's/ref: main/&, force: true/' settle.yaml
      shows: [app/lib/site.ini]
      verify: grep -x example /srv/deploy/app/lib/site.ini && grep -rq only-copy state
    - {do: chown root "the key", refused: deploy cannot read the key}
    - do: chown deploy "the key"; sed -i "s,$(cat server.pub),$(cat "the key.pub")," settle.yaml
      refused: the server's key is not in host_key
    - {do: "sed -i 's/, host_key: [^}]*//' settle.yaml", refused: name it in host_key}
    - do: |
        kill "$(cat sshd.pid)" # later cases of a firewall would find this sshd
        cd /srv/deploy/app/lib; echo stashed >version
        setpriv --reuid deploy env HOME=/ git -c user.name=test -c user.email=test@example.org stash -q
        sed -i 's/force: true/ensure: absent/' @DIR@/settle.yaml
      refused: in a submodule

- name: one path twice
  resources: |
    - git:
        - a: {path: /srv/app, url: /one}
        - b: {path: /srv/app, url: /one}
  conflict: [git#a, git#b]
