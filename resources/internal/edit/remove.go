package edit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/textedit"
)

// The marks of a piece. They are its last state, and stand before the digest in its proof.
const (
	madeFile    = "f"
	madeSection = "s"
	hadSecret   = "h"
)

// listMarks returns the marks after an edit. last are those before it.
func (p *piece) listMarks(f kit.File, r textedit.Result, last string) (marks string) {
	if r.Kind == textedit.Replaced {
		marks = strings.ReplaceAll(last, hadSecret, "")
	}
	if !f.Exists {
		marks += madeFile
	}
	if r.NewSection && !strings.Contains(marks, madeSection) {
		marks += madeSection
	}
	if p.holdsSecret() {
		marks += hadSecret
	}
	return marks
}

// trace returns what the journal keeps of an edit. A line that replaced another one is never
// removed. A block is always settle's own, also one that it has renamed.
func (p *piece) trace(r textedit.Result, marks string) model.Trace {
	t := model.Trace{Object: model.PathObject(p.path), Part: p.part, How: model.TraceChanged, Proof: marks + ":" + p.editor.env.Sum(p.section, p.text)}
	switch {
	case r.Kind == textedit.Removed:
		t.How, t.Proof = model.TraceGone, ""
	case r.Kind == textedit.Added || p.line == nil:
		t.How = model.TraceCreated
	}
	return t
}

// removal is the step for a line or block that settle has added, and that has left the manifest.
type removal struct {
	editor *Editor
	noun   string
	path   string
	marks  string
	undo   textedit.Undo
	writer kit.Writer

	isDeclared bool // a resource still declares the file; Check finds that out
}

func (e *Editor) remove(noun string, left model.Leftover) model.Spec {
	r := &removal{editor: e, noun: noun, path: left.Name, writer: kit.Writer{Env: e.env, Backup: left.Backup}}
	var sums []string
	for _, proof := range left.Proofs {
		marks, sum, _ := strings.Cut(proof, ":")
		r.marks, sums = r.marks+marks, append(sums, sum)
	}
	r.undo.Section = strings.Contains(r.marks, madeSection)
	r.undo.IsOurs = func(section, text string) bool {
		sum := e.env.Sum(section, text)
		return sum != "" && slices.Contains(sums, sum) && !e.declares(r.path, section, text)
	}
	if ref, _ := model.ParseRef(left.ID); noun == "block" {
		r.undo.Block = strings.TrimSpace(ref.Name)
	}
	return r
}

// declares reports whether a resource wants a line. It may have taken it over with another match.
func (e *Editor) declares(path, section, text string) bool {
	return slices.ContainsFunc(e.pieces[path], func(p *piece) bool {
		return p.line != nil && !p.line.Absent && p.text == text && (p.section == section || p.section == "" || section == "")
	})
}

// About says that the step reads and changes only its file.
func (r *removal) About() model.About { return model.About{Independent: true} }

// takesFile reports whether the file goes too: the edit created it, and nothing else is in it.
func (r *removal) takesFile(result textedit.Result) bool {
	return result.Changed() && result.Text == "" && strings.Contains(r.marks, madeFile) && !r.isDeclared
}

// Check looks for the line or block.
func (r *removal) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	f, err := r.editor.env.ReadFile(ask.Ahead, r.path)
	if err != nil {
		return unread(err)
	}
	result, err := r.undo.Apply(f.Text)
	if err != nil {
		return model.Decision{Keep: err.Error()}, nil //nolint:nilerr // the text is not as settle left it
	}
	if !result.Changed() {
		return f.Unchanged(""), nil
	}
	r.isDeclared = ask.Owner == nil || ask.Owner(model.PathObject(r.path)) != ""
	d, hidden := describe(r.noun, f, result), strings.Contains(r.marks, hadSecret)
	d.Diff, d.Obstacles = r.editor.diff(f, result.Text, hidden, true), r.writer.Obstacles(ask.Ahead, f)
	if r.takesFile(result) {
		d.Diff, d.Leaves = r.editor.env.DiffRemoval(f, hidden), []model.Outcome{{Object: model.PathObject(r.path), Absent: true}}
	}
	return d, nil
}

// errTakesFile ends an edit whose result is no file.
var errTakesFile = errors.New("the file goes")

// Run removes the line or block.
func (r *removal) Run(ctx context.Context, _ model.Stage) (effect model.Effect, err error) {
	var file kit.File
	err = r.writer.Edit(ctx, r.path, &effect, func(f kit.File) (string, error) {
		result, err := r.undo.Apply(f.Text)
		switch file = f; {
		case err != nil:
			return "", fmt.Errorf("edit %s: %w", r.path, err)
		case r.takesFile(result):
			return "", errTakesFile
		}
		return result.Text, nil
	})
	if errors.Is(err, errTakesFile) {
		r.writer.Backup = r.writer.Backup || !strings.Contains(r.marks, hadSecret)
		err = r.writer.Remove(file, &effect)
	}
	return effect, err
}
