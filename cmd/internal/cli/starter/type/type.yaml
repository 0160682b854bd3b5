# The name of this folder is the name of the type. settle explain TYPE shows what this file says.
description: a note with a text, as an example to replace
example: |
  - hello: {text: good morning}

# The properties. The name of the resource is var.name, and ensure is present or absent.
vars:
  text: {type: string, description: what the note says}

# The program reads and changes one object, and settle compares.
program: program.sh
prune: true  # settle apply --prune removes what settle has created
undo: true  # settle undo sets again what get has printed

# A check says whether an instance works. With covers: all, settle undoes the whole run that breaks it.
# checks:
#   answers: {url: "http://localhost/${var.name}", covers: all}

# A type can also, or instead, consist of resources:
# resources:
#   - file:
#       - conf: {path: "/etc/notes/${var.name}", content: "${var.text}\n"}
