package file

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// foreseeEntry plans for a file or directory that an earlier resource will create, such as a new user's home. It returns
// false if the caller should compare with the disk instead.
func (f *file) foreseeEntry(ask model.Ask, d *model.Decision) bool {
	ahead := ask.Planned.State
	o := model.PathObject(f.path)
	outcome, ok := ahead.Of(o)
	if !ok {
		return false
	}
	have, err := f.w.Disk.Look(f.path)
	switch {
	case err == nil && have.Kind == disk.Regular && outcome.Content != nil && f.hasOnlyAttributes():
		return false // an edit by an earlier resource keeps owner, group and mode
	case err != nil || have.Kind != disk.Missing || f.recurse:
	case outcome.Directory && (f.kind == disk.Directory || f.hasOnlyAttributes()), f.foreseeContent(ask, outcome, d):
		f.compareOutcome(outcome, d)
		return true
	}
	ahead.Distrust(o)
	return false
}

// foreseeContent compares the declared content with what an earlier resource in the plan will write. It returns false if it
// cannot.
func (f *file) foreseeContent(ask model.Ask, outcome model.Outcome, d *model.Decision) bool {
	switch {
	case outcome.Content == nil || outcome.Values == nil || f.kind != disk.Regular || f.download != nil:
		return false
	case f.hasOnlyAttributes() || f.onlyCreate:
		return true
	}
	var after string
	var declared desired
	before, err := outcome.Content()
	err = cmp.Or(err, f.visit(ask.Planned.State, func(p desired) (err error) {
		declared = p
		after, err = f.readLater(p)()
		return err
	}))
	if err != nil || max(len(before), len(after)) > kit.DiffBytes {
		return false
	}
	if before != after {
		d.Causes = []model.Cause{{Kind: model.CauseDiffers, Object: outcome.Object, Property: propContent}}
		d.Leaves = []model.Outcome{{Object: outcome.Object, Content: func() (string, error) { return after, nil }}}
		if d.Diff = kit.Hidden; !f.sensitive {
			d.Diff = kit.Differ{Redact: f.w.Redact, HeldSecret: heldSecretAt(&ask, f.path)}.Unified(f.path, f.path, before, after)
			d.ShownDiff = f.hidePrivate(d.Diff, f.path, &declared, outcome.Private)
		}
		d.Leaves[0].Private = outcome.Private || declared.hasPrivateSource
	}
	return true
}

// compareOutcome compares the declared attributes with the planned state, and completes the decision.
func (f *file) compareOutcome(outcome model.Outcome, d *model.Decision) {
	o := outcome.Object
	for _, want := range f.foreseeAttributes(outcome) {
		if from := outcome.Values[want.Property]; from != want.To {
			d.Causes = append(d.Causes, model.Cause{Kind: model.CauseDiffers, Object: o, Property: want.Property, From: cmp.Or(from, "unknown"), To: want.To})
			d.MayChange = d.MayChange || from == "" || want.Property != propMode && isNumber(want.To)
		}
	}
	if d.Act = len(d.Causes) > 0; d.Act {
		d.MayChange = d.MayChange && d.Diff == ""
		d.Action, d.Leaves = model.ActionChange, append(d.Leaves, model.Outcome{Object: o, Directory: outcome.Directory})
	} else {
		d.Reason = "as declared"
	}
}

// foreseeAttributes returns the declared attributes for a file that does not exist yet. A symbolic mode stays symbolic if
// the initial mode is unknown.
func (f *file) foreseeAttributes(outcome model.Outcome) []model.Cause {
	if f.symbolic == nil {
		return f.attributes(f.desired().mode)
	}
	mode, err := strconv.ParseUint(outcome.Values[propMode], 8, 32)
	if err != nil {
		return append(f.attributes(nil), model.Cause{Property: propMode, To: f.symbolic.text})
	}
	kind := disk.Regular
	if outcome.Directory {
		kind = disk.Directory
	}
	return f.attributes(new(f.symbolic.apply(uint32(mode), kind)))
}

func isNumber(name string) bool { return name[0] >= '0' && name[0] <= '9' }

// attributes returns the declared owner, group and SELinux type, and mode, as the initial values of a new file.
func (f *file) attributes(mode *uint32) (causes []model.Cause) {
	add := func(property, value string) {
		if value != "" {
			causes = append(causes, model.Cause{Kind: model.CauseInitial, Object: model.PathObject(f.path), Property: property, To: value})
		}
	}
	add(propOwner, f.owner)
	add(propGroup, f.group)
	if f.w.Disk.Relabel != nil {
		add(propLabel, f.setype)
	}
	if mode != nil {
		add(propMode, fmt.Sprintf("%04o", *mode))
	}
	return causes
}

// outcome predicts the state of the resource's path after the change, for later resources in the plan.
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
			_ = r.Close()
		}
		o.Unknown, o.Content = err != nil || size > kit.MaxEdit, f.readLater(c.desired)
	}
	o.Private = c.isPrivate() || c.showsContent && c.hasPrivateSource
	return o
}

// announceCopy records in Copies where a plan takes the new content of a file from. An outcome cannot replace this
// record, because it has no content for a large file, a download or a file of a tree.
func (f *file) announceCopy(ask model.Ask, c *comparison) {
	if !ask.Preview || !c.showsContent || f.w.Copies == nil {
		return
	}
	switch {
	case c.download != nil:
		f.w.Copies.Store(c.path, kit.PendingCopy{Checksum: c.download.Checksum})
	case c.source != "":
		f.w.Copies.Store(c.path, kit.PendingCopy{Source: c.source})
	}
}

// isPrivate reports whether a file is sensitive, or unreadable by other users before or after the change.
func (c *comparison) isPrivate() bool {
	if c.kind != disk.Regular {
		return false
	}
	mode := c.newFile(false).Mode
	return c.sensitive || mode != nil && kit.IsPrivate(*mode) || c.wasPrivate()
}

// readLater returns a function that reads the declared content lazily, because it is rarely needed.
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
