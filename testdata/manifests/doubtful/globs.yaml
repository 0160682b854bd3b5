resources:
  - exec:
      - paths:
          command: x
          creates: ["/opt/a?", "/opt/[ab]", "/opt/a[", "/opt/a]"]
          path: /opt/*/bin
          cwd: /srv/[0-9]*
          environment: {FILES: /etc/*.conf, NO_PROXY: "*.example.net", URL: "https://x/?q=[1]"}
