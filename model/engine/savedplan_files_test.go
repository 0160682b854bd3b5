//go:build unix

package engine_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/resources"
)

func TestSavedPlanIsNotAppliedToAnEditedFile(t *testing.T) {
	const (
		alone = "- file: [conf: {path: conf, content: declared}]"
		// The command might write the file, so the plan says "may run" and is not bound to a diff.
		afterCommand = "- exec: [first: {command: 'true'}]\n- file: [conf: {path: conf, content: declared, require: exec#first}]"
	)
	for _, row := range []struct {
		name, manifest  string
		atPlan, atApply string // the content of the file
		isFlagged       bool   // SavedDecision.Edited, which the engine's caller sets for a file that may run
		difference      string // why the apply stops
	}{
		{"an untouched file is written", alone, "old", "old", false, ""},
		{"an edit changes the diff", alone, "old", "edited", false, "it would make another change than the plan showed"},
		{"an edit of a file that needed no change", alone, "declared", "edited", false, "the plan said it is unchanged, now it would run"},
		{"an untouched file that may run is written", afterCommand, "old", "old", false, ""},
		{"an edit of a file that may run", afterCommand, "old", "edited", true, "its file was changed after the plan was made"},
		{"an edit that leaves nothing to overwrite", afterCommand, "old", "declared", true, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, "conf")
			walkWith := func(content string, act engine.Act) (*model.Manifest, []model.Result, error) {
				source := manifests.Source{Path: "m.yaml", Dir: dir, Bytes: []byte(row.manifest)}
				m, problems, _ := manifests.Load(source, resources.Types(resources.World{Environ: os.Environ()}))
				if err := os.WriteFile(path, []byte(content), 0o600); err != nil || len(problems) > 0 {
					t.Fatal(err, problems)
				}
				results, err := engine.Run(t.Context(), &model.Plan{Manifest: m}, engine.Options{Act: act, Journal: engine.NoJournal{}, Now: clock})
				return m, results, err
			}
			m, results, err := walkWith(row.atPlan, engine.Preview)
			if err != nil {
				t.Fatal(err)
			}
			decisions := savedDecisions(m, results)
			conf := decisions["file#conf"]
			conf.Edited = row.isFlagged
			decisions[conf.ID] = conf

			_, _, err = walkWith(row.atApply, engine.Hold(decisions, sumWithTestKey))
			difference, want := "", "declared"
			if differs, ok := errors.AsType[*engine.ErrDiffers](err); ok {
				difference, _, _ = strings.Cut(differs.Difference, ":")
				want = row.atApply
			}
			if difference != row.difference || (err == nil) != (difference == "") {
				t.Errorf("stopped by %v, want %q", err, row.difference)
			}
			if got, err := os.ReadFile(path); err != nil || string(got) != want {
				t.Errorf("the file has %q (%v), want %q", got, err, want)
			}
		})
	}
}
