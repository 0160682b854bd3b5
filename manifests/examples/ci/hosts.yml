# Save this file as .github/workflows/hosts.yml. The job "apply" finds the plan by that name.
# It saves a plan for all hosts in the pull request, and applies that plan over ssh after the merge.
# Use it only in a private repository. See "settle help unattended".
on:
  pull_request:
    branches: [main]
    types: [opened, reopened, synchronize, closed]
permissions: {contents: read, actions: read}
jobs:
  plan:
    if: github.event.action != 'closed' && !github.event.pull_request.head.repo.fork
    runs-on: [self-hosted, deploy]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0}
      - uses: settle-cm/settle@main
        with: {command: plan, plan: plan.json}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with: {name: plan, path: plan.json}
  apply:
    if: github.event.pull_request.merged && !github.event.pull_request.head.repo.fork
    runs-on: [self-hosted, deploy]
    concurrency: settle-hosts
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0}
      - env:
          GH_TOKEN: ${{ github.token }}
          HEAD: ${{ github.event.pull_request.head.sha }}
        run: |
          run=$(gh run list --workflow hosts.yml --commit "$HEAD" --status success --json databaseId --jq '.[0].databaseId')
          gh run download "${run:?no plan}" --name plan
      - uses: settle-cm/settle@main
        with: {command: apply, plan: plan.json, stream: true}
