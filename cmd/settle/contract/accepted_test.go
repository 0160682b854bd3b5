//go:build linux

package contract_test

// acceptedKinds lists the repairs since the last release. A release empties it.
var acceptedKinds []acceptedKind
