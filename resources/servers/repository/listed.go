package repository

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// listed is a repository with `ansible: true`. As with Ansible's apt_repository, it is one line in sources.list or any
// *.list file.
type listed struct {
	*machine
	line    string // with single spaces, and without a comment
	file    string // where to add the line if it is missing
	absent  bool
	backsUp bool
}

// listedProof is the fixed fingerprint in the ownership record of an `ansible: true` repository. The record's object name
// is the source line.
const listedProof = "line"

const listDir = "/etc/apt/sources.list.d"

// aptLists represents all of apt's one-line source files. Each `ansible: true` repository claims a part of it, so that they
// never edit those files concurrently.
var aptLists = model.Object{Kind: "lists of", Name: "apt"}

var (
	sourceOptions = model.Pattern(`\[[^\]]+\]|\w+://`)
	notInFileName = model.Pattern(`[^a-zA-Z0-9]+`)
)

// readListLine parses a line of sources.list. It returns the normalized source, or "", and whether the line is commented
// out.
func readListLine(text string) (source string, isDisabled bool) {
	text, isDisabled = strings.CutPrefix(strings.TrimSpace(text), "#")
	text, _, _ = strings.Cut(text, "#")
	words := strings.Fields(text)
	if len(words) < 3 || words[0] != "deb" && words[0] != "deb-src" {
		return "", false
	}
	return strings.Join(words, " "), isDisabled
}

func (m *machine) decodeListed(b *model.Body) model.Spec {
	written := cmp.Or(b.Text("repository"), b.Name)
	line, isDisabled := readListLine(written)
	r := &listed{machine: m, line: line, absent: b.Text("ensure") == "absent"}
	for _, p := range properties {
		if v, ok := b.Values[p.Name]; ok && !v.Default && !slices.Contains([]string{"repository", "ensure", "ansible", "file"}, p.Name) {
			b.Refuse(p.Name, p.Name+" means nothing with ansible: true", "write it into the line, or drop ansible")
		}
	}
	address := strings.Fields(sourceOptions().ReplaceAllString(line, ""))
	switch {
	case isDisabled || len(address) < 2:
		b.Refuse("repository", fmt.Sprintf("%q is no line of sources.list", written), `write "deb URL SUITE COMPONENT"`)
		return r
	case strings.Contains(address[1], "@"):
		b.Refuse("repository", "every user could read the password in this URL", "put it into a file in /etc/apt/auth.conf.d")
		return r
	}
	r.file = cmp.Or(b.Text("file"), strings.Trim(notInFileName().ReplaceAllString(address[1], "_"), "_")) + ".list"
	if !path.IsAbs(r.file) {
		r.file = path.Join(listDir, r.file)
	}
	b.Owns("repository", packages.Repository(line), model.Whole)
	b.Owns("repository", aptLists, model.Piece(line))
	b.Provides(packages.Repository(""))
	return r
}

// About reports that the resource reads and changes only files.
func (r *listed) About() model.About { return model.About{Independent: true} }

// compare returns the files that have to change, each with its new text.
func (r *listed) compare(ahead *model.PlannedState) (due []managed, err error) {
	files, _ := filepath.Glob(listDir + "/*.list")
	isListed := false
	files = append(files, "/etc/apt/sources.list", r.file)
	for _, file := range slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(files))), func(file string) bool { return file == "" }) {
		f := managed{mode: 0o644}
		if f.File, err = r.ReadFile(ahead, file); err != nil {
			return nil, err
		}
		var hasLine bool
		if f.wanted, hasLine = r.rewrite(f.Text); f.wanted != f.Text {
			due = append(due, f)
		}
		isListed = isListed || hasLine
	}
	if isListed || r.absent {
		return due, nil
	}
	f := managed{mode: 0o644}
	f.File, err = r.ReadFile(ahead, r.file)
	f.wanted = strings.TrimPrefix(strings.TrimSuffix(f.Text, "\n")+"\n", "\n") + r.line + "\n"
	return []managed{f}, err
}

// rewrite uncomments the source line in list, or removes it for `ensure: absent`. hasLine reports whether list contained
// the line.
func (r *listed) rewrite(list string) (text string, hasLine bool) {
	var b strings.Builder
	for line := range strings.Lines(list) {
		source, isDisabled := readListLine(line)
		hasLine = hasLine || source == r.line
		switch {
		case source != r.line || isDisabled == r.absent:
			b.WriteString(line)
		case !r.absent:
			b.WriteString(strings.TrimLeft(line, "# \t"))
		}
	}
	return b.String(), hasLine
}

// Check compares apt's source files with the declared line.
func (r *listed) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	d := model.Decision{Reason: "as declared", Read: []string{"repository"}}
	object := packages.Repository(r.line)
	due, err := r.compare(ask.Planned.State)
	if err != nil || len(due) == 0 {
		if err == nil && !r.absent && ask.RemembersState {
			d.Traces = []model.Trace{{Object: object, How: model.TraceSeen, Proof: listedProof}}
		}
		return d, err
	}
	d.Act, d.Reason, d.Action, d.Causes = true, "in "+due[0].Path, model.ActionCreate, []model.Cause{{Kind: model.CauseMissing, Object: object}}
	d.Traces = []model.Trace{{Object: object, How: model.TraceCreated, Proof: listedProof}}
	if strings.Count(due[0].wanted, "\n") == strings.Count(due[0].Text, "\n") { // the line existed, but was commented out
		d.Traces[0].How = model.TraceChanged
	}
	if r.absent {
		d.Action, d.Causes[0].Kind, d.Traces[0].How = model.ActionRemove, model.CauseUnwanted, model.TraceGone
	}
	if ask.NeedsReversal {
		d.Reversal = &model.Reversal{}
	}
	for _, f := range due {
		diff := model.WithoutContext(r.Diff(f.File, f.wanted, false)) // another line may have a password
		d.Diff, d.ShownDiff = d.Diff+diff, d.ShownDiff+f.HidePrivate(diff)
		if r.isRemoved(f) {
			d.Leaves = append(d.Leaves, model.Outcome{Object: model.PathObject(f.Path), Absent: true})
		} else {
			d.Leaves = append(d.Leaves, f.Leave(f.wanted)...)
		}
		if ask.NeedsReversal {
			d.Reversal.Targets = append(d.Reversal.Targets,
				kit.Writer{Env: r.Env}.Reversal(ask, f.File, strings.Contains(f.Text, "@")).Targets...)
		}
	}
	if err := r.NeedRoot("changing repositories"); err != nil {
		d.Obstacles = append(d.Obstacles, err)
	}
	return d, nil
}

// isRemoved reports whether f is deleted because its last line is removed.
func (r *listed) isRemoved(f managed) bool { return f.wanted == "" && path.Dir(f.Path) == listDir }

// Run updates apt's source files.
func (r *listed) Run(ctx context.Context, _ model.Stage) (effect model.Effect, err error) {
	if err := r.NeedRoot("changing repositories"); err != nil {
		return effect, err
	}
	due, err := r.compare(nil)
	for i := 0; err == nil && i < len(due); i++ {
		f, w := due[i], kit.Writer{Env: r.Env, Backup: r.backsUp}
		if !f.Exists {
			w.Mode = &f.mode
		}
		if r.isRemoved(f) {
			err = (&repository{machine: r.machine, backsUp: r.backsUp}).put(ctx, f, &effect)
		} else {
			err = w.Write(ctx, f.File, f.wanted, &effect)
		}
	}
	effect.Unchanged = err == nil && !effect.Began
	return effect, err
}
