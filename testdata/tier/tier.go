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

// SystemVariable is the environment variable that adds the tests with disposable machines to a tier.
const SystemVariable = "SETTLE_SYSTEM_TESTS"

// Both are read at the start, because some tests clear the variables of settle.
var isLong, bootsMachines = os.Getenv(Variable) == "1", os.Getenv(SystemVariable) == "1"

// IsLong reports whether this is the long tier.
func IsLong() bool { return isLong }

// BootsMachines reports whether the tests with disposable machines are turned on.
func BootsMachines() bool { return bootsMachines }

// Choose returns the value for the present tier, such as the number of cases of a random test.
func Choose[T any](usual, long T) T {
	if isLong {
		return long
	}
	return usual
}

// RunsLong reports whether long tests run: in the long tier, and when -run has selected the tests.
func RunsLong() bool { return isLong || flag.Lookup("test.run").Value.String() != "" }

// RequireLong skips a test unless long tests run.
func RequireLong(tb testing.TB, why string) {
	tb.Helper()
	if !RunsLong() {
		tb.Skipf("%s: set %s=1", why, Variable)
	}
}

// SkipIfShort leaves a test out of the quick tier.
func SkipIfShort(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("not in the quick tier")
	}
}
