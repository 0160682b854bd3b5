# Two roles that work together. Each declares nginx, which becomes one package
# and one service. The manifest passes the address of the one to the other, so
# neither role knows of the other. As root on Debian:
#
#   settle apply site/roles.yaml && curl localhost:8080/api/
name: example-roles
vars:
  port: 8080
resources:
  - front:
      - shop: {port: "${var.port}", backend: "${output.api.stock.url}"}
  - api: [stock]
