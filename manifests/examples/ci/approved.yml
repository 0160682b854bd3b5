# Save this file as .github/workflows/approved.yml.
# It plans after a merge, and applies that plan when a reviewer of the environment "production" approves.
# It runs on temporary runners, with the state in a cache. See "settle help pipelines".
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
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: {name: plan, path: plan.json}
  apply:
    needs: plan
    environment: production
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: {name: plan}
      - uses: settle-cm/settle@main
        with: {command: apply, plan: plan.json, state-key: site, stream: true}
