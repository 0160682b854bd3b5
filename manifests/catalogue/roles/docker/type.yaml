description: |
  the Docker engine with Compose, rotated logs, and published ports that are closed until you name them

  Docker forwards a published port past ufw. So the service docker-ports drops connections from other machines to
  containers, except for public_ports and trusted_interfaces. It also drops what another program, such as libvirt,
  forwards from a port to a bridge. ufw alone decides for a container in the host's network, and for IPv6 clients
  of a container without an IPv6 address. A container reaches a port of its host only through a ufw_rule.

  The role writes all of /etc/docker/daemon.json, so copy what you have there to settings. It refuses to change
  the data-root of an engine that is in use. Containers keep running while the engine restarts.
  Pruning keeps images and volumes, and stops no container that you have started by hand.

  "settle check" finds a fault when forwarding is off, or the firewall has lost the engine's rules.
  It does not notice that a running container is unhealthy, so give a published port a check.

  The role runs on Debian 12 and 13, with Debian's engine. It does not support the RHEL family, or a host with docker-ce.
example: |
  - docker:
      - main: {public_ports: [80, 443]}
identity: []
vars:
  public_ports:
    type: list
    default: []
    adds: true
    pattern: '^[1-9][0-9]{0,4}(/(tcp|udp))?$'
    description: the published ports that every machine may reach, such as 443 or 53/udp. For "8080:80", write 8080
  trusted_interfaces:
    type: list
    default: []
    adds: true
    verbatim: true
    pattern: '^[A-Za-z0-9_.-]{1,15}$'
    description: >-
      the interfaces through which all published ports can be reached, such as wg0.
      Those named docker0 and br-… are trusted too
  compose:
    default: true
    description: install Compose. Debian 12 has no Compose 2, so there the package comes from download.docker.com
  settings:
    type: map
    default: {}
    description: |
      more keys of daemon.json, which replace those of the role. By default, a container keeps five logs of 20 MB

      An existing container keeps its settings until it is replaced. Swarm mode needs live-restore: false.
      With another log driver, such as json-file, a log needs max-size to be rotated.
      Docker takes its networks from 172.17.0.0 upwards, and from 192.168.0.0/16. If you use those addresses, set bip and
      default-address-pools. bip takes effect only when the engine restarts while no container runs.
  ensure: {enum: [present], description: "to remove Docker, delete it from the manifest and prune"}
check:
  - {that: 'host.family not in ["rhel", "suse"]', message: the role docker supports only Debian}
  - {that: 'all(var.public_ports, int(regexFind(string(#), "^[0-9]+") ?? 1) <= 65535)', message: a port is 1 to 65535}
before: [compose]
parallel_checks: true
checks:
  engine: {command: docker version, timeout: 30s}
  ports:
    provider: shell
    command: |
      set -e
      if ! nft list table inet docker_ports; then
        echo the filter of docker-ports is not loaded >&2
        exit 1
      fi
alerts:
  # The engine sets both only when it starts.
  network:
    when: (get(var.settings, "iptables") ?? true) == true && (get(var.settings, "ip-forward") ?? true) == true
    command: [/usr/local/lib/settle-alert-docker]
resources:
  # docker.io conflicts with docker-ce. apt would say so only after the ports and settings of that engine have changed.
  - exec:
      - refuse-docker-ce:
          command: sh engine.sh refuse_docker_ce
          onlyif: sh engine.sh has_docker_ce
          undo: skip
          before: [package#nftables, file#unit, file#settings, repository#docker]
      # The engine would start without its volumes, and lose sight of the containers that run on.
      - refuse-data-root:
          command: sh engine.sh refuse_data_root
          onlyif: sh engine.sh would_lose_data
          environment: {DECLARED: '${get(var.settings, "data-root") ?? "/var/lib/docker"}'}
          undo: skip
          before: file#settings
  # The filter comes before the engine, so that no port is open in between.
  - package:
      - nftables: {}
      - ca-certificates: {}
      - ufw: {when: len(var.public_ports) > 0}
  - file:
      - rules: {path: /etc/docker-ports.nft, jinja: ports.nft.j2, mode: "0644", require: package#nftables}
      - unit: {path: /etc/systemd/system/docker-ports.service, source: docker-ports.service, mode: "0644"}
      - alert: {path: /usr/local/lib/settle-alert-docker, source: network.sh, mode: "0755", require: exec#refuse-docker-ce}
  - service:
      - docker-ports: {enable: true, steady: 0, refresh: reload, subscribe: file#rules}
  - exec:
      - restore-rules: # after "nft flush ruleset"
          command: systemctl reload docker-ports
          unless: nft list table inet docker_ports
          undo: skip
          require: service#docker-ports
  # IPv6 clients come through docker-proxy, which is behind ufw.
  - ufw_rule:
      - public-${replace(string(each.value), "/", "-")}:
          for_each: ${var.public_ports}
          port: ${split(string(each.value), "/")[0]}
          protocol: '${string(each.value) endsWith "/udp" ? "udp" : "tcp"}'
          require: exec#refuse-docker-ce

  - file:
      - settings: {path: /etc/docker/daemon.json, jinja: daemon.json.j2, mode: "0600", parents: true, backup: true}
  - repository:
      - docker:
          when: var.compose and host.codename == "bookworm"
          url: https://download.docker.com/linux/debian
          components: stable
          key: https://download.docker.com/linux/debian/gpg
          fingerprint: 9DC8 5822 9FC7 DD38 854A E2D8 8D81 803C 0EBF CD88
          priority: 100
          require: package#ca-certificates
  # A server that came from Debian 12 has Docker's plugin. docker-buildx has the same file, but apt knows of no conflict.
  - package:
      - docker-buildx-plugin:
          when: var.compose and host.codename == "trixie"
          ensure: absent
          require: exec#refuse-docker-ce
          before: package#compose
  - package:
      - defaults: {recommends: false, require: [file#settings, service#docker-ports], before: service#docker}
      - apparmor: {} # without it, no container starts on Debian's kernel
      - docker.io: {}
      - docker-cli: # elsewhere, docker.io has the client
          when: host.codename != "bookworm" and host.distribution != "ubuntu"
      - compose:
          when: var.compose
          # Ubuntu's docker-compose is Compose 1.
          package: >-
            ${host.codename == "bookworm" ? ["docker-compose-plugin", "docker-buildx-plugin"]
            : [host.distribution == "ubuntu" ? "docker-compose-v2" : "docker-compose", "docker-buildx"]}
  - exec:
      # An engine that ran before this role would stop its containers in the first restart.
      - keep-containers:
          when: (get(var.settings, "live-restore") ?? true) == true
          command: sh engine.sh turn_live_restore_on
          onlyif: sh engine.sh runs_without_live_restore
          timeout: 30s
          undo: skip
          require: [file#settings, package#docker.io]
          before: service#docker
  - service:
      - docker: {enable: true, subscribe: file#settings}
