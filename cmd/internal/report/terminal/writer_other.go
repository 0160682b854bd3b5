//go:build !linux

package terminal

import "os"

// writeNow writes nothing: this system has no single write that never waits.
func writeNow(*os.File, []byte) int { return 0 }
