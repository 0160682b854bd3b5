# What every machine of the fleet is to be like. Three directories on one host
# stand in for three machines.
name: web
vars:
  machine: {type: string, required: true}
  greeting: hello
resources:
  - file:
      - motd:
          path: ${env.HOME}/fleet/${var.machine}/motd
          parents: true
          content: "${var.greeting} from ${var.machine}\n"
