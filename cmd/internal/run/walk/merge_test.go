package walk

import (
	"slices"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestMergePurgeKeepsTheFlagsOfMessages(t *testing.T) {
	for _, status := range []model.Status{model.Stable, model.Changed, model.Failed} {
		dir, purge := model.Result{Status: model.Changed}, model.Result{Status: status}
		dir.Alert("an alert of the directory")
		dir.WarnOnce("a warning of the directory")
		purge.NoteOnce("a note of the purge")
		want := slices.Concat(dir.Messages, purge.Messages)
		if got := mergePurge(dir, &purge).Messages; !slices.Equal(got, want) {
			t.Errorf("the purge is %s: got %v, want %v", status, got, want)
		}
	}
}
