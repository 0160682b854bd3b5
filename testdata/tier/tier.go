// Package tier lets tests choose how thorough to be. There are three tiers:
//
//	go test -short ./...                the quick tier, for use while editing
//	go test ./...                       the usual tier
//	SETTLE_LONG_TESTS=1 go test ./...   the long tier, used by .ci/run
package tier

import (
	"flag"
	"os"
	"testing"
)

// Variable is the environment variable that chooses the long tier.
const Variable = "SETTLE_LONG_TESTS"

// SystemVariable is the environment variable that enables the tests that boot disposable machines.
const SystemVariable = "SETTLE_SYSTEM_TESTS"

// These are read at startup, because some tests clear the SETTLE_* environment variables.
var isLong, bootsMachines = os.Getenv(Variable) == "1", os.Getenv(SystemVariable) == "1"

// IsLong reports whether this is the long tier.
func IsLong() bool { return isLong }

// BootsMachines reports whether the tests with disposable machines are turned on.
func BootsMachines() bool { return bootsMachines }

// Choose returns long in the long tier and usual otherwise, for example as an iteration count.
func Choose[T any](usual, long T) T {
	if isLong {
		return long
	}
	return usual
}

// RunsLong reports whether long tests should run: in the long tier, or if -run is given.
func RunsLong() bool { return isLong || flag.Lookup("test.run").Value.String() != "" }

// RequireLong skips the test unless RunsLong is true.
func RequireLong(tb testing.TB, why string) {
	tb.Helper()
	if !RunsLong() {
		tb.Skipf("%s: set %s=1", why, Variable)
	}
}

// SkipIfShort skips the test under -short.
func SkipIfShort(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("not in the quick tier")
	}
}
