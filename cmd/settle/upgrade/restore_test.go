//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

func TestABackupOfAReleaseIsRestored(t *testing.T) {
	eachPruningRelease(t, func(s site) {
		out := s.run(0, "settle restore last created/first.conf && stat -c %a created/first.conf")
		lacks := strings.Contains(out, "lacks owners, groups, modes") && strings.HasSuffix(out, "\n600\n")
		if !strings.Contains(out, "restored ") || !lacks && !strings.HasSuffix(out, "\n640\n") {
			s.Errorf("the file has not its mode, and settle does not say so:\n%s", out)
		}
	})
}
