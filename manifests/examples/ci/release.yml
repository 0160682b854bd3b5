# Save this file as .github/workflows/release.yml.
# It builds an artifact once, deploys it to staging over ssh, and to production after an approval.
# Use it only in a private repository. See "settle help artifacts".
on:
  push:
    branches: [main]
permissions: {contents: read}
jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: settle-cm/settle@main
        with: {manifest: build.yaml, args: --no-state, stream: true}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with: {name: shop, path: dist/shop.tar.gz}
  staging:
    needs: build
    concurrency: shop-staging
    runs-on: [self-hosted, deploy]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0}
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with: {name: shop, path: dist}
      - uses: settle-cm/settle@main
        with: {args: --limit staging, stream: true}
  production:
    needs: staging
    concurrency: shop-production
    environment: production
    runs-on: [self-hosted, deploy]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0}
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with: {name: shop, path: dist}
      - uses: settle-cm/settle@main
        with: {args: --limit production, stream: true}
