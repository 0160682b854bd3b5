# A tag vX.Y.Z makes a release: what .packaging/build makes, tested and with a proof
# of where it comes from (gh attestation verify FILE --repo settle-cm/settle).
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]
permissions:
  contents: read
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with: {go-version: "1.27", check-latest: true, cache: false}
      - run: sudo apt-get update -q && sudo apt-get install -qy --no-install-recommends mmdebstrap debian-archive-keyring rpm cpio
      - run: sudo env "PATH=$PATH" .packaging/test --full
      - run: .packaging/notes "$GITHUB_REF_NAME" >"$RUNNER_TEMP/notes.md"
      - run: .packaging/build "$GITHUB_REF_NAME"
      - uses: actions/attest@59d89421af93a897026c735860bf21b6eb4f7b26 # v4.1.0
        with:
          subject-checksums: .dist/SHA256SUMS
      - env:
          GH_TOKEN: ${{ github.token }}
        run: |
          case $GITHUB_REF_NAME in *-*) candidate=--prerelease ;; *) candidate= ;; esac
          gh release create "$GITHUB_REF_NAME" $candidate --verify-tag --notes-file "$RUNNER_TEMP/notes.md" .dist/*
