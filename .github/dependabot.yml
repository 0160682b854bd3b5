version: 2
updates:
  - package-ecosystem: gomod
    directory: /
    schedule: {interval: monthly}
    groups:
      modules:
        patterns: ["*"]
        # These decide which manifests are valid, so each gets a pull request of its own; see cmd/ARCHITECTURE.md.
        exclude-patterns: [github.com/expr-lang/expr, mvdan.cc/sh/v3]
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
    groups:
      actions:
        patterns: ["*"]
