# Save this file as .github/workflows/approved.yml.
# It plans after a merge, and applies that plan when a reviewer of the environment "production" approves.
# It runs on temporary runners, with the state in a cache. See "settle help ci".
on:
  push:
    branches: [main]
permissions: {contents: read}
concurrency: settle-site
jobs:
  plan:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: settle-cm/settle@main
        with: {command: plan, plan: plan.json, state-key: site}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with: {name: plan, path: plan.json}
  apply:
    needs: plan
    environment: production
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with: {name: plan}
      - uses: settle-cm/settle@main
        with: {command: apply, plan: plan.json, state-key: site, stream: true}
