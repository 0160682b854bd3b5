# A rollout to a load balancer and two web servers, whose files go below the home directory of the login.
name: cluster
hosts:
  file: hosts.yaml
  order: [web, balancers]   # a balancer learns of a server when that is ready
  batch: [1, 25%]           # a canary first
  unreachable: stop
  before: sh lb.sh drain "$SETTLE_HOST"
  after: sh lb.sh ready "$SETTLE_HOST"

vars:
  root: ${env.HOME}/cluster
  port: {type: int, default: 8080, description: on which a web server listens}

resources:
  # The role of all hosts is the folder types/base.
  - base:
      - all: {root: "${var.root}"}
  - file:
      - ${var.root}/haproxy/haproxy.cfg:
          jinja: haproxy.cfg.j2
          parents: true
          when: '"balancers" in inventory.group_names'
      - ${var.root}/nginx/conf.d/shop.conf:
          parents: true
          content: |
            server {
              listen ${var.port};
              server_name ${inventory.name};
            }
          when: '"web" in inventory.group_names'
