package render

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

func TestQuietHostsNameOnlyNewlyKeptRules(t *testing.T) {
	known := model.LeftBehind{ID: "ufw_rule#known", Kept: "it would close ssh", IsGate: true}
	fresh := model.LeftBehind{ID: "ufw_rule#fresh", Kept: known.Kept, IsGate: true, IsNew: true}
	text := string(HostsText([]runinfo.HostRun{
		{Host: "web1", LeftBehind: []model.LeftBehind{known, fresh}},
		{Host: "web2", LeftBehind: []model.LeftBehind{known}},
	}, Options{Quiet: true}))
	for word, want := range map[string]bool{"web1": true, fresh.ID: true, "web2": false, known.ID: false} {
		if strings.Contains(text, word) != want {
			t.Errorf("contains %q is %t:\n%s", word, !want, text)
		}
	}
}
