package edit

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/textedit"
)

// The marks of a piece. They are its last state, and stand before the digest in its proof.
const (
	madeSection = "s"
	hadSecret   = "h"
	wasInPlace  = "w"
)

// listMarks returns the marks after an edit. last are those before it.
func (p *piece) listMarks(r textedit.Result, last string) (marks string) {
	if r.Kind == textedit.Replaced {
		marks = strings.NewReplacer(hadSecret, "", wasInPlace, "").Replace(last)
	}
	_, isOurs := p.editor.headers.Load(p.header)
	if (r.NewSection || isOurs) && !strings.Contains(marks, madeSection) {
		marks += madeSection
	}
	if p.containsSecret() {
		marks += hadSecret
	}
	if p.writer.InPlace {
		marks += wasInPlace
	}
	return marks
}

// noteHeader tells the later pieces of the section when the marks say that settle has added it.
func (p *piece) noteHeader(marks string) {
	if p.header.section != "" && strings.Contains(marks, madeSection) {
		p.editor.headers.Store(p.header, true)
	}
}

// prove returns the proof of the piece: its marks, its validator and its marker with commas between them, and a colon and its digest.
func (p *piece) prove(marks string) string {
	return strings.TrimRight(marks+","+p.writer.Validator.Store()+","+hex.EncodeToString([]byte(p.marker)), ",") + ":" + p.editor.env.Sum(p.section, p.text)
}

// listTraces returns what the journal keeps of an edit. A line that replaced another one is never
// removed. A block is always settle's own, also one that it has renamed. A new file has a record
// of its own, and goes when it is empty again.
func (p *piece) listTraces(f kit.File, r textedit.Result, marks string) []model.Trace {
	t := model.Trace{Object: model.PathObject(p.path), Part: p.part, How: model.TraceChanged, Proof: p.prove(marks)}
	switch {
	case r.Kind == textedit.Removed || p.isReplacement():
		t.How, t.Proof = model.TraceGone, ""
	case r.Kind == textedit.Added || p.line == nil:
		t.How = model.TraceCreated
	}
	if f.Exists {
		return []model.Trace{t}
	}
	empty := p.editor.env.ProveFile(p.path, fmt.Sprintf("%x", sha256.Sum256(nil)), false)
	return []model.Trace{{Object: t.Object, Part: model.PartParent, How: model.TraceCreated, Proof: empty}, t}
}

// renew makes the records fit a piece that is as declared, although settle may not have written it
// so: it was edited by hand, or has become a secret. It creates no record.
func (p *piece) renew(d *model.Decision, ask model.Ask) {
	if !ask.RemembersState || p.line != nil && (p.line.Absent || p.isReplacement()) {
		return
	}
	marks := ask.LastState
	if p.containsSecret() && !strings.Contains(marks, hadSecret) {
		marks += hadSecret
		d.LastState = marks
	}
	if p.writer.InPlace && !strings.Contains(marks, wasInPlace) {
		marks += wasInPlace
		d.LastState = marks
	}
	d.Traces = []model.Trace{{Object: model.PathObject(p.path), Part: p.part, Proof: p.prove(marks)}}
}

// Keeps reports whether a record is of this line, whose match has changed since it was added, or
// which has gained or lost its section and stays in its place.
func (p *piece) Keeps(left model.Leftover) bool {
	if p.line == nil || p.line.Absent || p.isReplacement() {
		return false
	}
	isRecorded := func(section string) bool { return p.editor.isRecorded(left, section, p.text) }
	return isRecorded(p.section) || slices.ContainsFunc(p.editor.locate(p.path)[p.text], func(section string) bool {
		return p.section == "" && isRecorded(section) || p.section == section && isRecorded("")
	})
}

// isRecorded reports whether a record has the proof of a text that was declared for a section.
func (e *Editor) isRecorded(left model.Leftover, section, text string) bool {
	sum := e.env.Sum(section, text)
	return sum != "" && slices.ContainsFunc(left.Proofs, func(proof string) bool { return strings.HasSuffix(proof, ":"+sum) })
}

// locate returns the sections of each line of a file, which it reads once.
func (e *Editor) locate(path string) map[string][]string {
	sections, ok := e.located.Load(path)
	if !ok {
		f, _ := e.env.ReadFile(nil, path) // the checks report the error
		sections, _ = e.located.LoadOrStore(path, textedit.Locate(f.Text))
	}
	return sections.(map[string][]string)
}

// removal is the step for a line or block that settle has added, and that has left the manifest.
type removal struct {
	editor *Editor
	noun   string
	path   string
	marks  string
	proofs []string
	undo   textedit.Undo
	writer kit.Writer
}

func (e *Editor) remove(noun string, left model.Leftover) model.Spec {
	if !model.IsPiece(left.Part) {
		return e.env.RemovePath(left)
	}
	r := &removal{editor: e, noun: noun, path: left.Name, proofs: left.Proofs, writer: kit.Writer{Env: e.env, Backup: left.Backup}}
	var validator string
	for _, proof := range left.Proofs {
		marks, _, _ := strings.Cut(proof, ":")
		marks, validator, _ = strings.Cut(marks, ",")
		r.marks += marks
	}
	validator, stored, _ := strings.Cut(validator, ",")
	marker, _ := hex.DecodeString(stored) // prove has written it
	r.undo.Marker = string(marker)
	r.undo.Section, r.writer.InPlace = strings.Contains(r.marks, madeSection), strings.Contains(r.marks, wasInPlace)
	if model.ValidatesPrunedEdits.In(left.Edition) {
		e.findValidator(r, validator)
	}
	r.undo.IsOurs = func(section, text string) bool {
		return (e.isRecorded(left, "", text) || section != "" && e.isRecorded(left, section, text)) && !e.declares(r.path, section, text)
	}
	if ref, _ := model.ParseRef(left.ID); noun == "block" {
		r.undo.Block = strings.TrimSpace(ref.Name)
	}
	return r
}

// findValidator gives a removal the validate of an edit that the manifest still has for its file, or else its own.
func (e *Editor) findValidator(r *removal, stored string) {
	if own := e.env.LoadValidator(stored); own.Find() == nil { // its program may have left too
		r.writer.Validator = own
	}
	for _, p := range e.pieces[r.path] {
		if p.writer.Validator.Words != nil && !r.writer.InPlace {
			r.writer.Validator = p.writer.Validator
		}
	}
}

// declares reports whether a resource wants a line where it stands.
func (e *Editor) declares(path, section, text string) bool {
	return slices.ContainsFunc(e.pieces[path], func(p *piece) bool {
		return p.line != nil && !p.line.Absent && p.line.Text == text && (p.section == section || p.section == "")
	})
}

// apply returns a text without the line or block.
func (r *removal) apply(text string) (textedit.Result, error) {
	undo := r.undo
	if undo.Block == "" {
		var found bool
		if undo.Line, found = r.editor.findRecorded(r.path, text, r.proofs); !found {
			undo.IsOurs = func(string, string) bool { return false }
		}
	}
	return undo.Apply(text)
}

// About says that the step reads and changes only its file.
func (r *removal) About() model.About { return model.About{Independent: true} }

// Check looks for the line or block.
func (r *removal) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	f, err := r.editor.env.ReadFile(ask.Ahead, r.path)
	if err != nil {
		return unread(err)
	}
	result, err := r.apply(f.Text)
	if err != nil {
		return model.Decision{Keep: err.Error()}, nil //nolint:nilerr // the text is not as settle left it
	}
	if !result.Changed() {
		return f.Unchanged(""), nil
	}
	if owner := r.findOwner(ask, result.Cut.Line); owner != "" {
		return model.Decision{Keep: "it belongs to " + owner}, nil
	}
	d, hidden := describe(r.noun, f, result), strings.Contains(r.marks, hadSecret)
	d.Diff, d.Obstacles = r.editor.diff(f, result.Text, hidden, true), r.writer.Obstacles(ask.Ahead, f)
	d.Reversal = r.writer.Reversal(ask, f, hidden)
	return d, nil
}

// findOwner returns another manifest that declares a line, whatever its match is.
func (r *removal) findOwner(ask model.Ask, line string) string {
	if ask.Owner == nil || r.undo.Block != "" {
		return ""
	}
	owner := ask.Owner(model.TextObject(r.editor.env.Disk.Real(r.path), line))
	if _, isResource := model.ParseRef(owner); isResource {
		return ""
	}
	return owner
}

// isFollowed reports whether an edit of the file is due whose validate will see the whole result.
func (r *removal) isFollowed() bool {
	f, err := r.editor.env.ReadFile(nil, r.path)
	if err != nil {
		return false
	}
	without, err := r.apply(f.Text)
	return err == nil && slices.ContainsFunc(r.editor.pieces[r.path], func(p *piece) bool {
		if p.writer.Validator.Words == nil {
			return false
		}
		next, err := p.apply(without.Text)
		return err == nil && next.Changed()
	})
}

// Run removes the line or block.
func (r *removal) Run(ctx context.Context, _ model.Stage) (effect model.Effect, err error) {
	var cut textedit.Cut
	var after uint64 // a hash: the run keeps Undo, and a file may have thousands of removals
	seed := maphash.MakeSeed()
	writer, unchecked := r.writer, r.writer
	unchecked.Validator = kit.Validator{}
	// The file may be invalid with neither line. One that fails as it is says nothing: the validator's script may have left too.
	if writer.Validator.Words != nil && (r.isFollowed() || writer.Validator.Ready(ctx, &model.Effect{})(r.path) != nil) {
		writer = unchecked
	}
	effect.Undo = func(ctx context.Context) error {
		return unchecked.Edit(ctx, r.path, &model.Effect{}, func(f kit.File) (string, error) {
			if maphash.String(seed, f.Text) != after {
				return "", fmt.Errorf("%s has changed since", r.path)
			}
			return f.Text[:cut.At] + cut.Text + f.Text[cut.At:], nil
		})
	}
	err = writer.Edit(ctx, r.path, &effect, func(f kit.File) (string, error) {
		result, err := r.apply(f.Text)
		if err != nil {
			return "", fmt.Errorf("edit %s: %w", r.path, err)
		}
		cut, after = result.Cut, maphash.String(seed, result.Text)
		return result.Text, nil
	})
	return effect, err
}
