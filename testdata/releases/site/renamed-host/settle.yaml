# Applied over ssh, and then renamed from blog to news. The host keeps it in the directory of the former name.
edition: 3
name: blog
resources:
  - exec:
      - key: {provider: shell, command: "echo made >>/mnt/renamed-host.log; echo key >key", creates: key}
