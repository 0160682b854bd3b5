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
	"github.com/settle-cm/settle/resources/servers/textedit"
)

// Marks are one-letter flags that record how a line or block was written. They are saved as the resource's LastState, and
// at the start of its fingerprint.
const (
	madeSection = "s"
	hadSecret   = "h"
	wasInPlace  = "w"
)

// listMarks returns the flags to record after an edit, given the previously recorded flags.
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

// noteHeader records, for later resources in the same section, that settle added the section header, if marks has
// madeSection.
func (p *piece) noteHeader(marks string) {
	if p.header.section != "" && strings.Contains(marks, madeSection) {
		p.editor.headers.Store(p.header, true)
	}
}

// prove returns the fingerprint for the ownership record, in the format "FLAGS,VALIDATOR,MARKER:DIGEST". FLAGS are
// the one-letter marks from listMarks, and MARKER is the block's marker line in hex.
func (p *piece) prove(marks string) string {
	return strings.TrimRight(marks+","+p.writer.Validator.Store()+","+hex.EncodeToString([]byte(p.marker)), ",") + ":" + p.editor.env.Sum(p.section, p.text)
}

// listTraces returns the ownership records for an edit, which decide what is pruned later. An added line and any block,
// even a renamed block, count as created by settle; a line that replaced another is never pruned. A newly created file gets
// its own record, and is pruned once it is empty again.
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

// renew updates the fingerprint in an existing ownership record when a line or block needs no change. The fingerprint may
// be stale because the text was edited by hand or has become a secret. renew never creates a record.
func (p *piece) renew(d *model.Decision, ask model.Ask) {
	if !ask.RemembersState || p.line != nil && (p.line.Absent || p.isReplacement()) {
		return
	}
	marks := ask.Last.State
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

// Keeps reports whether an orphaned ownership record still refers to this line, which then is not pruned. That happens if
// `match` changed, or if `section` was added or dropped without moving the line.
func (p *piece) Keeps(left model.Leftover) bool {
	if p.line == nil || p.line.Absent || p.isReplacement() {
		return false
	}
	isRecorded := func(section string) bool { return p.editor.isRecorded(left, section, p.text) }
	return isRecorded(p.section) || slices.ContainsFunc(p.editor.locate(p.path)[p.text], func(section string) bool {
		return p.section == "" && isRecorded(section) || p.section == section && isRecorded("")
	})
}

// isRecorded reports whether an ownership record has the fingerprint of this section and text.
func (e *Editor) isRecorded(left model.Leftover, section, text string) bool {
	sum := e.env.Sum(section, text)
	return sum != "" && slices.ContainsFunc(left.Proofs, func(proof string) bool { return strings.HasSuffix(proof, ":"+sum) })
}

// locate maps each line of a file to the sections it appears in. The result is cached.
func (e *Editor) locate(path string) map[string][]string {
	sections, ok := e.located.Load(path)
	if !ok {
		f, _ := e.env.ReadFile(nil, path) // Check reports the error
		sections, _ = e.located.LoadOrStore(path, textedit.Locate(f.Text))
	}
	return sections.(map[string][]string)
}

// removal prunes a line or block that settle added and the manifest no longer declares.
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
	marker, _ := hex.DecodeString(stored) // encoded by prove, so valid
	r.undo.Marker = string(marker)
	r.undo.Section, r.writer.InPlace = strings.Contains(r.marks, madeSection), strings.Contains(r.marks, wasInPlace)
	r.writer.BacksUpInState = !left.Own && !strings.Contains(r.marks, hadSecret)
	e.findValidator(r, validator)
	r.undo.IsOurs = func(section, text string) bool {
		return (e.isRecorded(left, "", text) || section != "" && e.isRecorded(left, section, text)) && !e.declares(r.path, section, text)
	}
	if ref, _ := model.ParseRef(left.ID); noun == "block" {
		r.undo.Block = strings.TrimSpace(ref.Name)
	}
	return r
}

// findValidator chooses a removal's `validate` command. It prefers the command of a resource that still edits the file, and
// falls back to the stored command.
func (e *Editor) findValidator(r *removal, stored string) {
	if own := e.env.LoadValidator(stored); own.Find() == nil { // the program may have been removed too
		r.writer.Validator = own
	}
	for _, p := range e.pieces[r.path] {
		if p.writer.Validator.Words != nil && !r.writer.InPlace {
			r.writer.Validator = p.writer.Validator
		}
	}
}

// declares reports whether a resource still declares this line in this section.
func (e *Editor) declares(path, section, text string) bool {
	return slices.ContainsFunc(e.pieces[path], func(p *piece) bool {
		return p.line != nil && !p.line.Absent && p.line.Text == text && (p.section == section || p.section == "")
	})
}

// apply returns text without the line or block.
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

// About reports that the removal reads and changes only its file.
func (r *removal) About() model.About { return model.About{Independent: true} }

// Check plans the removal if the line or block is still in the file.
func (r *removal) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	f, err := r.editor.env.ReadFile(ask.Planned.State, r.path)
	if err != nil {
		return unread(err)
	}
	result, err := r.apply(f.Text)
	if err != nil {
		//nolint:nilerr // the text is not as settle left it
		return model.Decision{Keep: err.Error()}, nil
	}
	if !result.Changed() {
		return f.Unchanged(""), nil
	}
	if owner := r.findOwner(ask, result.Cut.Line); owner != "" {
		return model.Decision{Keep: "it belongs to " + owner, IsTakenOver: true}, nil
	}
	d, hidden := describe(r.noun, f, result), strings.Contains(r.marks, hadSecret)
	d.Diff, d.Obstacles = r.editor.diff(f, result.Text, hidden, true), r.writer.Obstacles(ask.Planned.State, f)
	d.ShownDiff = f.HidePrivate(d.Diff)
	d.Reversal = r.writer.Reversal(ask, f, hidden)
	return d, nil
}

// findOwner returns another manifest that declares the same line, regardless of `match`, or "".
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

// isFollowed reports whether another resource will change the file after this removal and run `validate` on the combined
// result.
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
	var after uint64 // hash, not content: Undo stays in memory, and a file may have thousands of removals
	seed := maphash.MakeSeed()
	writer, unchecked := r.writer, r.writer
	unchecked.Validator = kit.Validator{}
	// Skip validation if another edit follows, since the file may be invalid in between. Also skip it if the unchanged file
	// already fails: the validation script may have been removed too.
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
