// Package tier says how much a test does. There are three tiers:
//
//	go test -short ./...                the quick tier, between two edits
//	go test ./...                       the usual tier
//	SETTLE_LONG_TESTS=1 go test ./...   the long tier, which .ci/run takes
package tier

import (
	"flag"
	"os"
	"testing"
)

// Variable is the environment variable that chooses the long tier.
const Variable = "SETTLE_LONG_TESTS"

// isLong is read at the start, because some tests clear the variables of settle.
var isLong = os.Getenv(Variable) == "1"

// Choose returns the size of a random test in the present tier, as the default of its flag.
func Choose[T int | ~int64](usual, long T) T {
	if isLong {
		return long
	}
	return usual
}

// RequireLong skips a test outside of the long tier, unless -run has selected the tests.
func RequireLong(tb testing.TB, why string) {
	tb.Helper()
	isSelected := flag.Lookup("test.run").Value.String() != ""
	if !isLong && !isSelected {
		tb.Skipf("%s: set %s=1", why, Variable)
	}
}
