vars: {env: test}
hierarchy: ["os:${host.os}", "env:${var.env}"]
resources: []
