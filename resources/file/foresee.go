package file

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// isIndependent reports whether a plan can foresee the resource, and what it does to others. A
// tree, a removal and a link that may lead to a directory affect paths that no outcome names.
func (f *file) isIndependent() bool {
	switch {
	case f.recurse || f.force || f.kind == disk.Missing:
		return false
	case f.kind == disk.Link:
		target := f.w.declaredAt(f.occupiedPath().Target)
		return target != nil && target.kind == disk.Regular && !target.hasOnlyAttributes()
	}
	return !f.readsThroughDeclared()
}

// readsThroughDeclared reports whether the way to the source passes a declared link or tree.
func (f *file) readsThroughDeclared() bool {
	for path := f.source; path != "" && path != filepath.Dir(path); path = filepath.Dir(path) {
		if other := f.w.declaredAt(path); other != nil && other.ref != f.ref && (other.kind == disk.Link || other.recurse) {
			return true
		}
	}
	return false
}

// foreseeSource puts the future content of a source in its place, when an earlier resource of
// the plan writes it.
func (f *file) foreseeSource(p *desired) error {
	if p.ahead == nil || p.source == "" {
		return nil
	}
	outcome, ok := p.ahead.Of(model.PathObject(p.source))
	if !ok || outcome.Content == nil {
		p.ahead.Distrust(model.PathObject(p.source))
		p.ahead.Distrust(model.PathObject(f.w.Disk.Real(p.source)))
		return nil
	}
	text, err := outcome.Content()
	p.content, p.source = &text, ""
	return err
}

// foreseeEntry decides for a directory that an earlier resource of the plan creates, as a user
// does with its home. It returns false when the disk decides.
func (f *file) foreseeEntry(ahead *model.Foresight, d *model.Decision) bool {
	o := model.PathObject(f.path)
	outcome, ok := ahead.Of(o)
	if !ok {
		return false
	}
	have, err := f.w.Disk.Look(f.path)
	switch {
	case err == nil && have.Kind == disk.Regular && outcome.Content != nil && f.hasOnlyAttributes():
		return false // an edit keeps the attributes
	case err != nil || have.Kind != disk.Missing || !outcome.Directory || f.recurse || f.kind != disk.Directory && !f.hasOnlyAttributes():
		ahead.Distrust(o)
		return false
	}
	for _, want := range f.attributes(f.mode) {
		if from := outcome.Values[want.Property]; from != want.To {
			d.Causes = append(d.Causes, model.Cause{Kind: model.CauseDiffers, Object: o, Property: want.Property, From: cmp.Or(from, "unknown"), To: want.To})
			d.MayChange = d.MayChange || from == "" || want.Property != propMode && isNumber(want.To)
		}
	}
	if d.Act = len(d.Causes) > 0; d.Act {
		d.Action, d.Leaves = model.ActionChange, []model.Outcome{{Object: o, Directory: true}}
	} else {
		d.Reason = "as declared"
	}
	return true
}

func isNumber(name string) bool { return name[0] >= '0' && name[0] <= '9' }

// attributes returns the declared owner and group, and a mode, as causes of a new entry.
func (f *file) attributes(mode *uint32) (causes []model.Cause) {
	add := func(property, value string) {
		if value != "" {
			causes = append(causes, model.Cause{Kind: model.CauseInitial, Object: model.PathObject(f.path), Property: property, To: value})
		}
	}
	add(propOwner, f.owner)
	add(propGroup, f.group)
	if mode != nil {
		add(propMode, fmt.Sprintf("%04o", *mode))
	}
	return causes
}

// outcome returns what the change of a comparison will leave at the path of the resource.
func (f *file) outcome(c *comparison) model.Outcome {
	o := model.Outcome{Object: model.PathObject(f.path)}
	switch {
	case c.kind == disk.Missing:
		o.Absent = true
	case c.kind == disk.Directory:
		o.Directory = true
	case c.kind != disk.Regular || c.showsContent && c.download != nil:
		o.Unknown = true
	case c.showsContent:
		r, size, err := c.open(&f.w.Disk)
		if err == nil {
			_ = r.Close() // nothing was read
		}
		o.Unknown, o.Content = err != nil || size > kit.MaxEdit, f.readLater(c.desired)
	}
	return o
}

// readLater returns a function that reads the declared content. Most are never asked for.
func (f *file) readLater(p desired) func() (string, error) {
	return func() (string, error) {
		r, size, err := p.open(&f.w.Disk)
		if err != nil {
			return "", f.sourceError(p.source, err)
		}
		defer r.Close()
		return kit.ReadText(r, f.path, size)
	}
}
