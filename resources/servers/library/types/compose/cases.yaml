# Inline services reach Compose on standard input. A $$ in them remains doubled, with a note unless it comes from a variable. A container that Docker
# has restarted in the last ten seconds is down. The watch does not wait for a container that has exited for good.
- name: a service, a job and a volume
  offline: true
  shares: offline
  program: docker-compose
  packages: docker.io iptables busybox-static
  files:
    project.yaml: |
      services:
        web:
          image: box:1
          command: [sh, -c, 'trap "exit 0" TERM; echo start >>/data/log; sleep 9999 & wait']
          volumes: [data:/data]
          network_mode: none
          depends_on: {job: {condition: service_completed_successfully}}
        job: {image: "box:1", command: [sh, -c, ":"], network_mode: none}
        debug: {image: "box:1", command: [sh, -c, "exit 1"], network_mode: none, profiles: [debug]}
      volumes: {data: {}}
  setup: |
    echo '{"storage-driver": "vfs", "iptables": false, "bridge": "none"}' >/etc/docker/daemon.json
    systemctl reset-failed; systemctl restart docker
    mkdir -p image/bin; cp /bin/busybox image/bin/sh; ln -s sh image/bin/sleep; tar -C image -c . | docker import - box:1
  resources: |
    - compose: [wiki: {directory: "/srv/it's $wiki", subscribe: file#settings}]
    - file:
        - "/srv/it's $wiki/compose.yaml": {source: project.yaml, parents: true}
        - settings: {path: /etc/wiki.conf, content: one}
  may_run: [compose#wiki]
  edit: echo '# edited' >>project.yaml
  waives: {conflict: its name is its identity, rights: docker's socket decides who may}
  verify: docker ps --format '{{.Names}}' | grep -x wiki-web-1
  drift: docker stop wiki-web-1
  then:
    - do: | # web runs when it is first looked at, but has been restarted; its second end is final, which spares the patience
        until docker ps --filter name=wiki-web-1 | grep -E 'Up ([0-9]{2} seconds|.*minute)'; do sleep 0.5; done
        cp project.yaml saved; sed -i "s/command: .*trap.*/command: [sh, -c, 'sleep 3; exit 1']\n    restart: on-failure:1/" project.yaml
        settle apply --undo auto >output 2>&1 && exit 1
        tr -s ' \n' ' ' <output | grep 'wiki-web-1 has exited with 1 .* compose#wiki passes again' || { cat output; exit 1; }
        mv saved project.yaml
      stable: true
    - do: "sed -i 's/content: one/content: two/' settle.yaml; docker inspect -f '{{.State.StartedAt}}' wiki-web-1 wiki-job-1 >started"
      verify: test "$(docker inspect -f '{{.State.StartedAt}}' wiki-web-1 wiki-job-1 | grep -cxFf started)" = 1
    - do: touch image/new; tar -C image -c . | docker import - box:1
      shows: [wiki-web-1 differs from its file or image]
      verify: docker exec wiki-web-1 sh -c 'test -e /new'
    - do: sed -i s/9999/8888/ project.yaml
      verify: docker ps --no-trunc | grep 8888
      undone: docker ps --no-trunc | grep 9999
    - do: | # unmet: a volume differs from its declaration
        cp project.yaml saved; sed -i 's/{data: {}}/{data: {labels: {a: b}}}/' project.yaml
        settle apply >output 2>&1 && exit 1
        grep 'unmet/compose#wiki .*the volume wiki_data differs' output
        mv saved project.yaml; settle apply
      stable: true
    - do: /usr/local/sbin/docker-compose -p wiki --project-directory /srv/it*wiki up --detach debug; docker pause wiki-web-1
      shows: [wiki-web-1 is paused]
    - do: |
        docker rm wiki-debug-1; sed -i 's/\[wiki:/[docs:/' settle.yaml
      refused: the project wiki has the data
    - {do: "sed -i 's/\\[docs:/[wiki:/' settle.yaml", stable: true}
  pruned: test -z "$(docker ps -aq)" && docker volume ls | grep wiki_data

- name: services in the manifest
  offline: true
  shares: offline
  program: docker-compose
  packages: docker.io docker-registry iptables busybox-static
  files:
    registry.yml: |
      version: 0.1
      storage: {inmemory: {}}
      http: {addr: "127.0.0.1:5001"}
    hand.yaml: |
      services:
        db:
          image: 127.0.0.1:5001/box
          command: [sh, -c, "echo >/tmp/up; exec sleep 9999"]
          healthcheck: {test: [CMD, sh, -c, "test -e /tmp/up"], interval: 2s, start_period: 1m, retries: 1}
          environment: {PASSWORD: pa$$word-of-db}
          volumes: [data:/data, /tmp]
          network_mode: none
          stop_grace_period: 0s
      volumes: {data: {}}
  setup: |
    echo '{"storage-driver": "vfs", "iptables": false, "bridge": "none"}' >/etc/docker/daemon.json
    systemctl reset-failed; systemctl restart docker
    systemctl stop docker-registry; systemd-run --unit registry docker-registry serve "$PWD/registry.yml"
    mkdir -p image/bin image/tmp; cp /bin/busybox image/bin/sh; ln -s sh image/bin/sleep; tar -C image -c . | docker import - 127.0.0.1:5001/box
    docker push 127.0.0.1:5001/box
    sed -i '1i undo: manual' settle.yaml # spares each step the watch
  by_hand: /usr/local/sbin/docker-compose -p shop -f hand.yaml up --detach --wait; docker exec shop-db-1 sh -c 'echo kept >/data/row'
  resources: |
    - compose:
        - shop:
            pull: true
            wait: true
            sensitive: true
            services:
              db:
                image: 127.0.0.1:5001/box
                command: [sh, -c, "echo >/tmp/up; exec sleep 9999"]
                healthcheck: {test: [CMD, sh, -c, "test -e /tmp/up"], interval: 2s, start_period: 1m, retries: 1}
                environment: {PASSWORD: pa$word-of-db}
                volumes: [data:/data, /tmp]
                network_mode: none
                stop_grace_period: 0s
            volumes: {data: {}}
  secret: word-of-db
  verify: |
    docker ps --filter health=healthy | grep shop-db-1
    docker exec shop-db-1 sh -c 'read row </data/row; echo "$row $PASSWORD"' | grep -qxF 'kept pa$word-of-db'
  drift: docker exec shop-db-1 sh -c 'rm /tmp/up'; until docker ps | grep unhealthy; do sleep 0.5; done
  then:
    - do: | # only the registry gets the new image
        old=$(docker image inspect -f '{{.Id}}' 127.0.0.1:5001/box); touch image/new
        tar -C image -c . | docker import - 127.0.0.1:5001/box; docker push 127.0.0.1:5001/box; docker tag "$old" 127.0.0.1:5001/box
      verify: docker exec shop-db-1 sh -c 'test -e /new && test -e /data/row' && docker ps --filter health=healthy | grep shop-db-1
    - do: | # a changed volume is unmet, Compose quotes a bad value, and a renamed service leaves its volume without a name
        cp settle.yaml saved; sed -i 's/{data: {}}/{data: {labels: {a: b}}}/; s/interval: 2s/interval: 1s/' settle.yaml
        settle apply >output 2>&1 && exit 1; grep 'unmet/compose#shop .*the volume shop_data differs' output
        docker exec shop-db-1 sh -c 'test -e /data/row'
        cp saved settle.yaml; settle apply # the renamed project below is recognized by its unchanged services
        sed -i '/sensitive:/d; s/network_mode: none/mem_limit: "${var.key}"/; $a vars: {key: {secret: true}}' settle.yaml
        SETTLE_VAR_key='"first\second' settle plan >plan 2>&1 || grep mem_limit plan; test "$(grep -c second plan)" = 0
        sed '/sensitive:/d; s/- shop:/- store:/' saved >settle.yaml; settle apply >output 2>&1 && exit 1
        tr -s ' \n' ' ' <output | grep 'the project shop has the data'
        sed '/sensitive:/d; /PASSWORD/d; s/ db:$/ sql:/' saved >settle.yaml; settle apply 2>&1 | tr -s ' \n' ' ' | grep 'note: .* the data of /tmp in shop-db-1 stays'
        mv saved settle.yaml
    - {do: "sed -i 's/pull: true/ensure: absent/' settle.yaml; systemctl stop registry", verify: "test -z \"$(docker ps -aq)\" && docker volume ls | grep shop_data"}
