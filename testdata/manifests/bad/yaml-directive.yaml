%YAML 2.0
---
resources: []
