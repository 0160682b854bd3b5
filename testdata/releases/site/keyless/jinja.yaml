# Converged, without the key edition. Up to 0.11, the computed "no" counts as false, so the file says "tls off". Now it would say "tls on".
name: keyless-jinja
vars: {port: 8080, debug: no}
resources:
  - file:
      - conf: {path: jinja.conf, jinja: site.j2, with: {tls: '${var.port == 443 ? "yes" : "no"}'}}
  - exec:
      - lint: {command: "true", on_request: true, unchanged: true}
