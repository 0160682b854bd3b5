//go:build unix

package file

import (
	"os"
	"os/exec"
	"testing"
)

func TestUmaskIsKnownWithoutProc(t *testing.T) {
	if os.Getenv("SETTLE_UMASK_TEST") != "" {
		if got := readUmask("/no/proc"); got != 0o027 {
			t.Errorf("got %04o, want 0027", got)
		}
		return
	}
	const script = `umask 027 && SETTLE_UMASK_TEST=1 exec "$0" -test.run="$1"`
	if out, err := exec.Command("/bin/sh", "-c", script, os.Args[0], t.Name()).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
