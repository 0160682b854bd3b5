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
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: "1.27", check-latest: true, cache: false}
      - run: sudo apt-get update -q && sudo apt-get install -qy --no-install-recommends mmdebstrap debian-archive-keyring rpm cpio
      - run: sudo env "PATH=$PATH" .packaging/test --full
      - run: .packaging/notes "$GITHUB_REF_NAME" >"$RUNNER_TEMP/notes.md"
      - run: .packaging/build "$GITHUB_REF_NAME"
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-checksums: .dist/SHA256SUMS
      - env:
          GH_TOKEN: ${{ github.token }}
        run: |
          case $GITHUB_REF_NAME in *-*) candidate=--prerelease ;; *) candidate= ;; esac
          gh release create "$GITHUB_REF_NAME" $candidate --verify-tag --notes-file "$RUNNER_TEMP/notes.md" .dist/*
