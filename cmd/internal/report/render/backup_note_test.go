package render

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestABackupIsNamedOnce(t *testing.T) {
	t.Parallel()
	row := func(kind string, status model.Status, note string) model.ResourceReport {
		var r model.ResourceReport
		r.Type, r.Status, r.Warnings = kind, status, []model.Problem{{Message: note}}
		return r
	}
	named := row("exec", model.Changed, "run settle restore r1 /srv/out")
	for name, tt := range map[string]struct {
		rows  []model.ResourceReport
		notes int
	}{
		"no resource names it":         {[]model.ResourceReport{row("exec", model.Changed, "")}, 1},
		"a command names it":           {[]model.ResourceReport{named, row("file", model.Stable, "")}, 0},
		"a file may have added a copy": {[]model.ResourceReport{named, row("file", model.Changed, "")}, 1},
	} {
		if notes := leftBehindNotes(&model.Report{Run: "r1", Backup: &model.Backup{}, Resources: tt.rows}); len(notes) != tt.notes {
			t.Errorf("%s: got %v, want %d notes", name, notes, tt.notes)
		}
	}
}
