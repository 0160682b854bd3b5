// Package edit implements the `line` and `block` resource types, like Ansible's lineinfile and blockinfile. Package
// resources registers them, and package textedit does the string manipulation.
//
// A "piece" is one line or block resource; start at piece.Check. remove.go prunes the pieces that are no longer declared.
package edit

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/textedit"
)

// Editor is the state shared by all line and block resources in a run.
type Editor struct {
	env    *kit.Env
	pieces map[string][]*piece // by declared and by resolved path; complete once the manifest is loaded
	// headers is the set of section headers that settle added. Every piece added to such a section records that, because
	// the last piece to be pruned also removes the header.
	headers sync.Map
	located sync.Map // caches textedit.Locate of each file before the run, by path
	digests sync.Map // path to *digests
	secrecy sync.Map // resolved path to secrecy

	isReused bool // an earlier name of settle task has run since the load, and may have changed a symlink
}

// header identifies a section of an INI file.
type header struct{ path, section string }

// New returns the editor for one run.
func New(env *kit.Env) *Editor {
	e := &Editor{env: env, pieces: map[string][]*piece{}}
	env.Caches.Add(func() { *e = Editor{env: env, pieces: e.pieces, isReused: true} })
	return e
}

// piece is a declared line or block resource.
type piece struct {
	editor    *Editor
	ref       model.Ref
	pos       model.Pos
	path      string
	resolved  string // path with symlinks resolved at load time
	dir       string // the manifest's directory
	part      string // identifies the owned part of the file; see model.Body.Owns
	former    string // a block's part under its `alias`, or ""
	marker    string // a block's custom `marker`, or ""
	apply     func(text string) (textedit.Result, error)
	line      *textedit.Line // nil for a block
	section   string         // set only for a line
	header    header
	text      string       // the declared line, block or replacement
	value     kit.Declared // of the line or the block's content
	declared  string       // the properties as written, for Reversal.Goal
	selfDirs  model.SelfDirs
	writer    kit.Writer
	create    bool
	sensitive bool
	isGuarded bool
	rivals    []*piece // line resources that may revert this edit, or vice versa
}

// sharedProperties returns the properties common to line and block. noun is the type's name.
func sharedProperties(noun string) []model.Property {
	return []model.Property{
		{
			Name: "insert_before", Kind: model.Line, Example: "'^Match '",
			Meaning: "a regular expression: a new " + noun + " goes before the first line that matches, or to the end without one",
		},
		{
			Name: "insert_after", Kind: model.Line, Example: "'^#Port '",
			Meaning: "a regular expression: a new " + noun + " goes after the last line that matches, or to the end without one",
		},
		{Name: "section", Kind: model.Line, Meaning: "the section of an INI file, without brackets, or \"[[NAME]]\" for an array of tables in TOML; a missing one is added", Example: "mysqld"},
		{Name: "create", Kind: model.Bool, Default: "false", Meaning: "create a missing file, with mode 0600 if an edit of it inserts a secret; otherwise a missing file is a failure, unless the edit has nothing to add", Example: "true"},
		{
			Name: "validate", Kind: model.CommandLine, Example: "sshd -t -f %",
			Meaning: "a command that must exit 0 before the edited file replaces the old one; % or %s stands for the path of the new file, and %% for a percent sign",
		},
		{
			Name: "write", Kind: model.Choice, Choices: []string{"replace", "in_place"}, Default: "replace", Example: "in_place",
			Meaning: "replace writes a new file and renames it over the old one; in_place writes into the existing file, such as the mounted /etc/hosts of a container. A crash during in_place can leave incomplete content",
		},
		{Name: "backup", Kind: model.Bool, Default: "false", Meaning: "keep the file as it was before the run in the state directory, as file does", Example: "true"},
	}
}

var pathProperty = model.Property{
	Name: "path", Kind: model.Line, Path: true, Default: "the name", Example: "/etc/hosts",
	Meaning: "the file; a relative path starts at the manifest's directory. A name that serves as the path must be absolute",
}

// decode decodes the properties common to line and block.
func (e *Editor) decode(b *model.Body) (*piece, textedit.Place) {
	p := &piece{editor: e, ref: b.Ref, pos: b.Pos, dir: b.Dir, writer: e.env.DecodeWriter(b), create: b.Bool("create"), sensitive: b.Bool("sensitive")}
	p.selfDirs = b.Origin.SelfDirs
	p.value = kit.DecodeDeclared(b, b.Values["line"])
	if b.Has("content") {
		p.value = kit.DecodeDeclared(b, b.Values["content"])
	}
	switch {
	case b.Has("path"):
		p.path, _ = b.ResolvePath("path", b.Values["path"])
		b.RefuseDirectoryName("path", b.Values["path"])
	case path.IsAbs(b.Name):
		p.path = path.Clean(b.Name)
		b.RefuseDirectoryName("", model.Value{Pos: b.Pos, Text: b.Name})
	default:
		b.Refuse("path", "the file is not named", "set path")
	}
	for _, name := range slices.Sorted(maps.Keys(b.Values)) {
		p.declared += "\x00" + name + "=" + b.Values[name].Text
	}
	p.resolved, p.isGuarded = e.resolve(p.path), b.Has("onlyif") || b.Has("unless")
	if !b.Off {
		e.env.SecretFiles.Declare(p.path, p.insertsSecret)
	}
	if disk.IsWithin(p.path, e.env.StateDir) {
		b.Refuse("path", p.path+" is in the state directory of settle", "choose another place")
	}
	p.writer.InPlace, p.writer.MayBeInPlace = b.Text("write") == "in_place", !b.Has("validate")
	if p.writer.InPlace && b.Has("validate") {
		b.Refuse("validate", "validate checks a new file, and write: in_place makes none", "drop one of them")
	}
	place := textedit.Place{Section: decodeSection(b), Before: decodePattern(b, "insert_before"), After: decodePattern(b, "insert_after")}
	p.header = header{p.path, place.Section}
	switch before, after := b.Values["insert_before"], b.Values["insert_after"]; {
	case place.Before == nil || place.After == nil:
	case before.Default == after.Default:
		b.Refuse("insert_after", "insert_after is given beside insert_before", "drop one of them")
	case before.Default:
		place.Before = nil
	default:
		place.After = nil
	}
	return p, place
}

// decodeSection validates `section` and returns the section header without its outer brackets.
func decodeSection(b *model.Body) string {
	section := b.Text("section")
	inner, hasBrackets := textedit.SectionOf(section)
	if _, isArray := textedit.SectionOf(inner); isArray && section == "["+inner+"]" {
		return inner
	}
	if name, _ := textedit.SectionOf("[" + section + "]"); name != section || strings.Contains(name, "\r") {
		b.Refuse("section", fmt.Sprintf("%q is not the name of a section", section), "write what stands between the brackets")
	} else if hasBrackets {
		b.Refuse("section", "the name of a section has no brackets", fmt.Sprintf(`write %s, or "[[%[1]s]]" for an array of tables in TOML`, inner))
	}
	return section
}

// resolve resolves the symlinks in a path, reading the disk only once per file.
func (e *Editor) resolve(file string) string {
	if earlier := e.pieces[file]; len(earlier) > 0 {
		return earlier[0].resolved
	}
	return e.env.Disk.Real(file)
}

// EditedBy returns the id and source position of a resource that edits the file, or "".
func (e *Editor) EditedBy(file string) string {
	if pieces := e.pieces[file]; len(pieces) > 0 {
		return pieces[0].locate()
	}
	return ""
}

func (p *piece) locate() string { return fmt.Sprintf("%s at %s:%d", p.ref, p.pos.File, p.pos.Line) }

func decodePattern(b *model.Body, property string) *regexp.Regexp {
	text := b.Text(property)
	if text == "" {
		return nil
	}
	if advice, ok := map[string]string{"BOF": "write insert_before: '^'", "EOF": "leave it out: the end is the default"}[text]; ok && property != "match" {
		b.Refuse(property, text+" has no special meaning here", advice)
	}
	re, err := regexp.Compile(text)
	if wrong, ok := errors.AsType[*syntax.Error](err); ok {
		suggestion := `put \ before a character that is meant literally, and the whole expression in single quotes`
		if slices.ContainsFunc([]string{"(?=", "(?!", "(?<=", "(?<!"}, func(start string) bool { return strings.Contains(text, start) }) {
			suggestion = "settle's expressions cannot look ahead or behind; a line that equals line is never replaced anyway"
		}
		b.Refuse(property, fmt.Sprintf("not a regular expression: %s: %s", wrong.Code, wrong.Expr), suggestion)
	}
	return re
}

// claim registers the resource as the owner of the part of its file identified by key. It also claims the symlink-resolved
// path, so that resources that use different names for one file never run concurrently.
func (p *piece) claim(b *model.Body, key string) model.Spec {
	p.part = model.Piece(key)
	for _, name := range slices.Compact([]string{p.path, p.resolved}) {
		if path.IsAbs(name) {
			b.Owns("", model.PathObject(name), p.part)
		}
		if !b.Off {
			p.editor.pieces[name] = append(p.editor.pieces[name], p)
		}
	}
	return p
}

// About reports that the resource reads and changes only its file.
func (p *piece) About() model.About {
	return model.About{Independent: true, Files: model.SpecFiles{Inputs: p.writer.Validator.Inputs()}}
}

// edit returns the result of editing f, without writing it.
func (p *piece) edit(f kit.File) (textedit.Result, error) {
	r, err := p.apply(f.Text)
	if err == nil && r.Changed() {
		err = p.checkRivals(r.Text)
	}
	switch {
	case !f.Exists && (err != nil || (r.Changed() || p.isReplacement() && p.line.IfMissing != textedit.Skip) && !p.create):
		return r, missingError{p.path}
	case err != nil:
		return r, fmt.Errorf("edit %s: %w", p.path, err)
	}
	return r, nil
}

// missingError reports that the file to edit does not exist.
type missingError struct{ path string }

func (e missingError) Error() string {
	return e.path + " does not exist: require the resource that installs it, or set create: true"
}

// Check computes the edit, using the content that the file will have after earlier resources have run.
func (p *piece) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	f, err := p.editor.env.ReadFile(ask.Planned.State, p.path)
	if err != nil {
		return unread(err)
	}
	r, err := p.edit(f)
	switch {
	case errors.Is(err, missingError{p.path}) && (ask.Planned.Early || ask.Planned.State.Doubt() != ""):
		return p.await()
	case errors.Is(err, missingError{p.path}): // an earlier package may install the file
		return model.Decision{}, model.UnreadyError{Err: err, Words: p.path + " does not exist"}
	case err != nil:
		return model.Decision{}, err
	case r.Kind == textedit.Skipped:
		return model.Decision{Reason: "no line matches"}, nil
	case !r.Changed():
		p.noteHeader(ask.Last.State)
		d := f.Unchanged("as declared")
		p.renew(&d, ask)
		p.reportExposure(&d, f)
		return d, nil
	}
	if err := p.checkExposure(f, r); err != nil {
		return model.Decision{}, err
	}
	return p.decideChange(ask, f, r), nil
}

func (p *piece) decideChange(ask model.Ask, f kit.File, r textedit.Result) model.Decision {
	secrecy, isPrivate := p.findSecrecy(), f.Private
	f.Private = f.Private || secrecy.isClosed
	d := describe(p.ref.Type, f, r)
	hidden := p.sensitive || strings.Contains(ask.Last.State, hadSecret) && !p.containsSecret()
	d.Diff = p.editor.diff(f, r.Text, hidden, secrecy.hasSecret)
	if isPrivate {
		d.ShownDiff = kit.HideReadLines(d.Diff, p.isReplacement())
	}
	if !f.Exists && p.createsPrivate() {
		for i := range d.Leaves {
			d.Leaves[i].Private = true
		}
	}
	planned := ask.Planned
	d.Obstacles = p.writer.Obstacles(planned.State, f)
	d.Reversal = p.writer.Reversal(ask, f, hidden || secrecy.hasSecret)
	if d.Reversal != nil {
		d.Reversal.Goal = fmt.Sprintf("%x", sha256.Sum256([]byte(p.selfDirs.MakeRelative(p.path+"\x00"+p.text+p.declared))))
	}
	lacksDirectory := !f.Exists && p.editor.env.LacksDirectory(planned.State, p.path)
	if lacksDirectory && !planned.Early && planned.State.Doubt() == "" {
		d.Obstacles = []error{p.adviseDirectory()}
	}
	d.Traces = p.listTraces(f, r, p.listMarks(r, ask.Last.State))
	return d
}

// await returns the decision for a file that an earlier resource has yet to create. The diff shows only the declared text,
// since its position is unknown.
func (p *piece) await() (model.Decision, error) {
	if p.isReplacement() { // `match` may match nothing, so no diff can be predicted
		return model.Decision{}, fmt.Errorf("%s does not exist yet; it will get the replacement", p.path)
	}
	file := model.PathObject(p.path)
	// The Reversal is empty, because this happens only in a plan.
	d := model.Decision{
		Act: true, Action: model.ActionCreate, Reversal: &model.Reversal{},
		Diff: kit.Hidden,
	}
	d.Causes = []model.Cause{{Kind: model.CauseMissing, Object: file, Property: p.ref.Type}}
	if !p.containsSecret() {
		d.Diff = "+" + strings.ReplaceAll(strings.TrimSuffix(p.text, "\n"), "\n", "\n+") + "\n"
	}
	return d, model.AwaitedError{Object: file}
}

func (p *piece) adviseDirectory() error {
	return fmt.Errorf("the directory %s does not exist: declare it as a file resource", path.Dir(p.path))
}

// unread handles a read error in Check. A permission error is not fatal: a plan reports the file as unreadable, and an
// apply fails later in Run.
func unread(err error) (model.Decision, error) {
	if errors.Is(err, model.ErrNotPermitted) {
		return model.Decision{
			Act: true, Reason: err.Error(),
			Unread: []string{fmt.Sprintf("the file (%s)", err)},
		}, nil
	}
	return model.Decision{}, err
}

// describe returns the decision for an edit that changes a file. noun is line or block.
func describe(noun string, f kit.File, r textedit.Result) model.Decision {
	d := model.Decision{Act: true, Leaves: f.Leave(r.Text)}
	cause := model.Cause{Object: model.PathObject(f.Path), Property: noun}
	where := textedit.ListLines(r.Lines)
	if noun != "line" {
		where = "the " + noun + " at " + where
	}
	switch r.Kind {
	case textedit.Added:
		d.Action, cause.Kind, d.Reason = model.ActionCreate, model.CauseMissing, "new "+strings.TrimPrefix(where, "the ")
	case textedit.Removed:
		d.Action, cause.Kind, d.Reason = model.ActionRemove, model.CauseUnwanted, where
	default:
		d.Action, cause.Kind, d.Reason = model.ActionChange, model.CauseDiffers, where
	}
	d.Causes, d.Reason = []model.Cause{cause}, d.Reason+" of "+f.Path
	return d
}

func (p *piece) isReplacement() bool { return p.line != nil && p.line.Replace != nil }

func (p *piece) containsSecret() bool {
	return p.sensitive || p.editor.env.Redact.Redact(p.text) != p.text
}

// diff returns the file's diff. bare omits the context lines, which may contain a secret's previous value that is no longer
// redacted.
func (e *Editor) diff(f kit.File, after string, hidden, bare bool) string {
	diff := e.env.Diff(f, after, hidden)
	if !bare {
		return diff
	}
	return model.WithoutContext(diff)
}

// Run rereads the file and writes the edited content.
func (p *piece) Run(ctx context.Context, stage model.Stage) (effect model.Effect, err error) {
	var traces []model.Trace
	var marks string
	p.writer.HasSecret = p.createsPrivate()
	p.writer.BacksUpInState = !p.sensitive && !p.findSecrecy().isKeptFromState && !strings.Contains(stage.LastState, hadSecret)
	err = p.writer.Edit(ctx, p.path, &effect, func(f kit.File) (string, error) {
		r, err := p.edit(f)
		marks = p.listMarks(r, stage.LastState)
		traces = p.listTraces(f, r, marks)
		return r.Text, err
	})
	if errors.Is(err, fs.ErrNotExist) && p.editor.env.LacksDirectory(nil, p.path) {
		err = p.adviseDirectory()
	}
	if effect.Began {
		effect.Traces, effect.LastState = traces, marks
		p.noteHeader(marks)
	}
	if effect.Began && p.former != "" {
		effect.Traces = append(effect.Traces, model.Trace{Object: model.PathObject(p.path), Part: p.former, How: model.TraceGone})
	}
	return effect, err
}
