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
  waives: {conflict: its name is its identity, rights: docker's socket decides who may, secret: it has no secret property}
  verify: docker ps --format '{{.Names}}' | grep -x wiki-web-1
  drift: docker stop wiki-web-1
  then:
    - do: "sed -i 's/content: one/content: two/' settle.yaml; docker inspect -f '{{.State.StartedAt}}' wiki-web-1 wiki-job-1 >started"
      verify: test "$(docker inspect -f '{{.State.StartedAt}}' wiki-web-1 wiki-job-1 | grep -cxFf started)" = 1
    - do: touch image/new; tar -C image -c . | docker import - box:1
      shows: [wiki-web-1 differs from its file or image]
      verify: docker exec wiki-web-1 sh -c 'test -e /new'
    - do: sed -i s/9999/8888/ project.yaml
      verify: docker ps --no-trunc | grep 8888
  pruned: test -z "$(docker ps -aq)" && docker volume ls | grep wiki_data
