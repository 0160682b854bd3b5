package executable

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/settle-cm/settle/testdata/tier"
)

// buildLimit is the timeout for one build, which takes a minute or two on a busy machine.
const buildLimit = 8 * time.Minute

// environ is captured at startup, because go would not find its build cache after a test changes HOME.
var environ = os.Environ()

// Build compiles a program of this module, such as "cmd/settle", into dir. Long tests and tests with disposable machines
// build without cgo, like a release. Otherwise it uses the tests' cgo setting, to reuse the build cache.
func Build(dir, program string) error {
	if tier.IsLong() || tier.BootsMachines() {
		return build(dir, program, "0")
	}
	return build(dir, program, os.Getenv("CGO_ENABLED"))
}

// BuildWithRaceDetector is like Build but enables the race detector. Long tests omit DWARF data, as .ci/test does. That
// saves a sixth of the time, and race reports keep their line numbers.
func BuildWithRaceDetector(dir, program string) error {
	if tier.IsLong() {
		return build(dir, program, "1", "-race", "-gcflags=all=-dwarf=false")
	}
	return build(dir, program, "1", "-race")
}

// build uses go run -exec to copy the binary instead of running it. Unlike go build, go run caches the linked binary, so
// all test packages share one link step.
func build(dir, program, cgo string, flags ...string) error {
	ctx, cancel := context.WithTimeout(context.Background(), buildLimit) //nolint:forbidigo // TestMain has no context
	defer cancel()
	cmd := exec.CommandContext(ctx, "go", "run", "-buildvcs=false", "-exec", `sh -c 'cp "$0" "$BUILT"'`)
	cmd.Args = slices.Concat(cmd.Args, flags, []string{"github.com/settle-cm/settle/" + program})
	cmd.Env = slices.Concat(environ, []string{"CGO_ENABLED=" + cgo, "GOGC=400", "BUILT=" + filepath.Join(dir, path.Base(program))})
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", program, err, out)
	}
	return nil
}
