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
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: {name: shop, path: dist/shop.tar.gz}
  staging:
    needs: build
    concurrency: shop-staging
    runs-on: [self-hosted, deploy]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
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
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: {name: shop, path: dist}
      - uses: settle-cm/settle@main
        with: {args: --limit production, stream: true}
