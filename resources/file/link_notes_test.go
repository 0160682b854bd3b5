//go:build unix

package file_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestNoteOnATargetThatIsBesideTheManifest(t *testing.T) {
	p := newPlayground(t, "rc home/ both/rc")
	for _, row := range []struct {
		name, path, target      string
		hasDependency, getsNote bool
	}{
		{"a relative target", "home/link", "rc", false, true},
		{"not an absolute target", "home/link", "/rc", false, false},
		{"not a target that exists", "both/link", "rc", false, false},
		{"not a target that is nowhere", "home/link", "none", false, false},
		{"not if a dependency may create the target", "home/link", "rc", true, false},
		{"a link to itself, whatever runs before", "home/rc", "rc", true, true},
	} {
		var ask model.Ask
		ask.Planned.Early = row.hasDependency
		got := p.describe(p.check(declareFiles(row.path+": ensure: link, target: "+row.target), ask))
		if strings.Contains(got, "put ${self.dir}/ before the target") != row.getsNote {
			t.Errorf("%s: got %q, want the note: %v", row.name, got, row.getsNote)
		}
	}
}
