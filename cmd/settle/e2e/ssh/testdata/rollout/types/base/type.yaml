description: what every host of the cluster has
vars:
  root: {type: string, required: true, description: the directory for the configuration}
resources:
  - file:
      - motd:
          path: ${var.root}/motd
          parents: true
          content: |
            This is ${inventory.name} (${join(inventory.group_names, ", ")}), one of ${len(inventory.groups.all)} hosts. settle manages it.
