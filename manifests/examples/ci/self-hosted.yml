# Save this file as .github/workflows/settle.yml.
# It comments on each pull request with a plan, and applies after the merge, on a runner on the server web1.
# Use it only in a private repository. See "settle help unattended".
name: settle
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  fork:
    if: github.event_name == 'pull_request' && github.event.pull_request.head.repo.fork
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: settle-cm/settle@main
        with: {command: validate}
      - uses: settle-cm/settle@main
        with: {command: plan, args: --no-guards}
  plan:
    if: github.event_name == 'pull_request' && !github.event.pull_request.head.repo.fork
    runs-on: [self-hosted, web1]
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - id: plan
        uses: settle-cm/settle@main
        with: {command: plan, as-root: true, args: --report markdown=plan.md}
      - if: always()
        env:
          GH_TOKEN: ${{ github.token }}
          COMMENTS: repos/${{ github.repository }}/issues/${{ github.event.number }}/comments
        run: |
          marker=$(head -n 1 plan.md)
          old=$(gh api --paginate "$COMMENTS" --jq ".[] | select(.body | startswith(\"$marker\")) | .url" | head -n 1)
          if [ -n "$old" ]; then gh api -X PATCH "$old" -F body=@plan.md; else gh api "$COMMENTS" -F body=@plan.md; fi
  apply:
    if: github.event_name == 'push'
    runs-on: [self-hosted, web1]
    concurrency: settle-site
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: settle-cm/settle@main
        with: {command: apply, as-root: true, stream: true, args: --report html=settle.html --report junit=settle.xml}
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: settle
          path: |
            settle.html
            settle.xml
