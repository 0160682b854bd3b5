description: a flag in a file
vars:
  scope: {type: string, required: true}
  value: {type: string}
identity: [scope, name]
program: program.sh
prune: true
