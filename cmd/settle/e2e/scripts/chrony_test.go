package scripts

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// The example for time from the network is one manifest of three resources: a plan of
// it names what Debian has, and what RHEL has.
func TestChronyExampleIsPlannedForTwoFamilies(t *testing.T) {
	tier.RequireLong(t, "apt takes seconds")
	t.Parallel()
	if _, err := exec.LookPath("apt-get"); err != nil {
		t.Skip("packages are planned with apt")
	}
	manifest := filepath.Join(top, "manifests", "examples", "chrony", "settle.yaml")
	for family, names := range map[string][]string{
		"debian": {"package#chrony ", "file#/etc/chrony/chrony.conf ", "service#chrony ", "pool 2.debian.pool.ntp.org "},
		"rhel":   {"package#chrony ", "file#/etc/chrony.conf ", "service#chronyd ", "pool 2.pool.ntp.org "},
	} {
		plan := exec.Command("settle", "plan", "-v", "--state-dir", t.TempDir(), "--fact", "family="+family, manifest)
		text, err := plan.Output()
		if err != nil {
			t.Errorf("%s: %v\n%s", family, err, text)
		}
		for _, name := range names {
			if !strings.Contains(string(text), name) {
				t.Errorf("%s: the plan lacks %s:\n%s", family, name, text)
			}
		}
	}
}
