package repository

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// managed is the current and the desired state of one of a repository's files.
type managed struct {
	kit.File
	wanted string // desired content; "" if the file must not exist
	mode   uint32
}

func (f managed) isDue() bool {
	if f.wanted == "" {
		return f.Exists
	}
	return f.Text != f.wanted || f.State.Kind == disk.Regular && f.State.Mode != f.mode
}

// state is the result of comparing a declared repository with the host.
type state struct {
	manager              string
	entry                entry // with defaults filled in
	key                  *key  // with local content loaded; nil if no key is declared
	source, keyring, pin managed
	downloads            bool // the key must be downloaded, so keyring.wanted is not known yet
	renews               bool // the keyring is as declared, but a key in it has expired

	signedBy   string      // the Signed-By value that the source will have
	twins      []aptSource // other apt sources for the same repository
	namesakes  []string    // other dnf files that define the same id
	alsoPinned []string    // other source files that the pin also affects
}

func (s state) isDue() bool {
	return s.downloads || s.source.isDue() || s.keyring.isDue() || s.pin.isDue()
}

// compare reads the repository's files and computes their desired content, without using the network.
func (r *repository) compare(ctx context.Context, ask model.Ask) (s state, err error) {
	if s.manager, err = r.manager(); err != nil {
		return s, err
	}
	at := placesOf(s.manager, r.id)
	s.source.mode, s.keyring.mode = 0o644, 0o644 // apt reads the key as the user _apt
	if r.sensitive {
		s.source.mode = 0o600
	}
	if s.source.File, err = r.ReadFile(ask.Planned.State, at.source); err != nil {
		return s, err
	}
	if s.keyring.File, err = r.ReadFile(ask.Planned.State, at.keyring); err != nil {
		return s, err
	}
	if err := r.compareKey(ask.Planned.State, &s); err != nil {
		return s, err
	}
	if s.manager == apt {
		err = r.compareForApt(ctx, ask, &s)
	} else if !r.absent {
		s.source.wanted, s.namesakes = r.formatRepo(s.signedBy), r.listNamesakes(ask.Planned.State)
	}
	return s, err
}

func (r *repository) compareKey(ahead *model.PlannedState, s *state) (err error) {
	if r.key == nil {
		s.keyring.Exists = s.keyring.Exists && !r.isNamedByOther(ahead, s.keyring.Path) // keep a keyring that another source uses
		return nil
	}
	s.signedBy = s.keyring.Path
	if s.key, err = r.readKey(ahead); err != nil {
		return err
	}
	if !s.key.isRemote() {
		s.keyring.wanted, err = s.key.check(s.key.local)
	} else if s.downloads = !s.key.isInstalled(s.keyring.Text); !s.downloads {
		s.keyring.wanted = s.keyring.Text
		s.renews = s.key.canRenew() && (s.key.hasAged(s.keyring.Text) || r.checkExpiry(s.manager, s.keyring.Text) != nil)
	}
	return err
}

func (r *repository) compareForApt(ctx context.Context, ask model.Ask, s *state) (err error) {
	if r.absent {
		return r.comparePin(ask.Planned.State, s, nil)
	}
	if s.entry, err = r.resolve(); err != nil {
		return err
	}
	others := r.readOtherSources(ask.Planned.State)
	for _, other := range others {
		if other.overlaps(s.entry) {
			s.twins = append(s.twins, other)
		}
	}
	s.source.wanted, s.signedBy = s.entry.formatDeb822(s.signedBy), cmp.Or(s.signedBy, r.option("Signed-By"))
	r.shareKey(ctx, ask, s)
	return r.comparePin(ask.Planned.State, s, others)
}

// checkExpiry returns an error on apt hosts if every key in the keyring has expired. rpm mostly ignores expiry.
func (r *repository) checkExpiry(manager, keyring string) error {
	if end := findEnd(keyring, r.key.now); manager == apt && !end.IsZero() {
		return fmt.Errorf("its publisher has not extended it since %s", end.Format(time.DateOnly))
	}
	return nil
}

// renew downloads an expired key again. On failure it keeps the old keyring and does not fail, so that one vendor's lapse does
// not block all of the host's packages.
func (r *repository) renew(ctx context.Context, s *state, effect *model.Effect) {
	keyring, err := s.key.fetch(ctx, r.Download, r.sensitive)
	if err == nil {
		err = r.checkExpiry(s.manager, keyring)
	}
	if err != nil {
		effect.Reason = "its keyring stays"
		effect.Unmet = append(effect.Unmet, "the key has expired, and was not renewed: "+err.Error()+
			"; declare the publisher's current key, or remove the repository")
		return
	}
	s.keyring.wanted, effect.Reason = keyring, "the expired key was downloaded again"
}

// Check compares the repository's files with the declaration. It downloads nothing.
func (r *repository) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	d := model.Decision{Reason: "as declared", Read: []string{"repository"}}
	s, err := r.compare(ctx, ask)
	if err != nil {
		return d, err
	}
	d.Messages = model.NewMessages(s.listDoubts())
	conflict := r.checkSource(ctx, ask, s)
	if conflict != nil && !s.source.isDue() { // the conflicting source was added later, so only warn
		d.Warn(conflict.Error())
		conflict = nil
	}
	object := packages.Repository(r.id)
	if !s.isDue() && !s.renews {
		if !r.absent && ask.RemembersState {
			d.Traces = []model.Trace{{Object: object, How: model.TraceSeen, Proof: r.prove(s.manager, s.source.wanted)}}
		}
		return d, nil
	}
	d.Reason = ""
	d.Act, d.Action, d.Diff = true, model.ActionChange, r.diff(s, false)
	d.ShownDiff = r.diff(s, true)
	trace := model.Trace{Object: object, How: model.TraceChanged, Proof: r.prove(s.manager, s.source.wanted)}
	switch {
	case r.absent:
		d.Action, d.Causes, trace.How = model.ActionRemove, []model.Cause{{Kind: model.CauseUnwanted, Object: object}}, model.TraceGone
	case !s.source.Exists:
		d.Action, d.Causes, trace.How = model.ActionCreate, []model.Cause{{Kind: model.CauseMissing, Object: object}}, model.TraceCreated
	default:
		d.Causes = listDifferences(object, s)
	}
	if !s.isDue() { // renewal only; the vendor may have no newer key
		d.MayChange, d.Optional, d.Reason = true, true, "the key has expired: apply downloads it again"
	}
	d.Traces, d.Leaves = []model.Trace{trace}, listOutcomes(s)
	d.Reversal = r.listTargets(ask, s)
	if err := r.NeedRoot("changing repositories"); err != nil {
		d.Obstacles = append(d.Obstacles, err)
	}
	if conflict != nil {
		d.Obstacles = append(d.Obstacles, conflict)
	}
	return d, nil
}

// listTargets lists the files to snapshot for undo. It returns nil if the run needs no snapshots.
func (r *repository) listTargets(ask model.Ask, s state) *model.Reversal {
	if !ask.NeedsReversal {
		return nil
	}
	all := &model.Reversal{}
	for _, f := range []managed{s.keyring, s.pin, s.source} {
		isFetched := f.Path == s.keyring.Path && (s.downloads || s.renews)
		hasSecret := f.Path == s.source.Path && (r.sensitive || r.Redact.Redact(f.Text+f.wanted) != f.Text+f.wanted)
		switch {
		case isFetched || f.isDue() && f.wanted != "":
			all.Targets = append(all.Targets,
				kit.Writer{Env: r.Env, Parents: true}.Reversal(ask, f.File, hasSecret).Targets...)
		case f.isDue():
			subject := kit.PathSubject(f.Path)
			subject.HasSecret = hasSecret || f.Path == s.source.Path && strings.Contains(f.Text, "@") // the old URL may have a password that the manifest no longer lists
			all.Targets = append(all.Targets, subject)
		}
	}
	return all
}

// listDoubts returns warnings and notes about ways in which apt or dnf may not behave as declared.
func (s state) listDoubts() (warnings, notes []string) {
	warnings = s.entry.warnOfOptions()
	if len(s.alsoPinned) > 0 {
		warnings = append(warnings, "priority also applies to the sources in "+model.ListPaths(s.alsoPinned)+": apt pins by host or by suite; for a narrower pin, declare a file in /etc/apt/preferences.d")
	}
	if len(s.namesakes) > 0 && s.namesakes[0] > s.source.Path {
		notes = append(notes, "dnf ignores the repository of the same id in "+model.ListPaths(s.namesakes))
	}
	return warnings, notes
}

// prove returns the source file's fingerprint for the ownership record.
func (m *machine) prove(manager, source string) string { return manager + " " + m.Sum(source) }

func listDifferences(object model.Object, s state) (causes []model.Cause) {
	if s.source.isDue() {
		causes = append(causes, model.Cause{Kind: model.CauseDiffers, Object: object, Property: "source"})
	}
	if s.downloads || s.renews || s.keyring.isDue() {
		causes = append(causes, model.Cause{Kind: model.CauseDiffers, Object: object, Property: "key"})
	}
	if s.pin.isDue() {
		causes = append(causes, model.Cause{Kind: model.CauseDiffers, Object: object, Property: "priority"})
	}
	return causes
}

func listOutcomes(s state) (outcomes []model.Outcome) {
	for _, f := range []managed{s.source, s.keyring, s.pin} {
		switch {
		case f.Path == s.keyring.Path && (s.downloads || s.renews):
			outcomes = append(outcomes, model.Outcome{Object: model.PathObject(f.Path), Unknown: true})
		case !f.isDue():
		case f.wanted == "":
			outcomes = append(outcomes, model.Outcome{Object: model.PathObject(f.Path), Absent: true})
		default:
			outcomes = append(outcomes, f.Leave(f.wanted)...)
		}
	}
	return outcomes
}

// diff shows the source line by line, and keys by their fingerprints. isShown hides what it reads from a private file.
func (r *repository) diff(s state, isShown bool) string {
	if r.sensitive {
		return kit.Hidden
	}
	compare := func(f kit.File, wanted string) string {
		diff := r.Diff(f, wanted, false)
		if wanted == "" {
			diff = r.DiffRemoval(f, false)
		}
		if isShown {
			return f.HidePrivate(diff)
		}
		return diff
	}
	text := compare(s.source.File, s.source.wanted) + compare(s.pin.File, s.pin.wanted)
	if s.downloads || s.keyring.isDue() && s.keyring.Text != s.keyring.wanted {
		for _, old := range listFingerprints(s.keyring.Text) {
			text += "- key " + old + "\n"
		}
		for _, next := range listFingerprints(s.keyring.wanted) {
			text += "+ key " + next + "\n"
		}
	}
	if s.downloads {
		text += fmt.Sprintf("+ key %s from %s\n", cmp.Or(strings.Join(r.key.fingerprints, ", "), r.key.checksum.String()), r.key)
	}
	return text
}

// Run validates the key and the source, and then writes the files.
func (r *repository) Run(ctx context.Context, _ model.Stage) (effect model.Effect, err error) {
	if err := r.NeedRoot("changing repositories"); err != nil {
		return effect, err
	}
	if r.timeout > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeoutCause(ctx, r.timeout, fmt.Errorf("%w after %s", model.ErrTimedOut, r.timeout))
		defer cancel()
	}
	s, err := r.compare(ctx, model.Ask{})
	if err == nil && s.source.isDue() {
		err = r.checkSource(ctx, model.Ask{}, s)
	}
	if err == nil && s.downloads {
		s.keyring.wanted, err = s.key.fetch(ctx, r.Download, r.sensitive)
		effect.Again = err != nil
	}
	if err == nil && s.renews {
		r.renew(ctx, &s, &effect)
	}
	if err = cmp.Or(context.Cause(ctx), err); err != nil {
		return effect, err
	}
	err = r.write(ctx, s, &effect)
	effect.Unchanged = err == nil && !effect.Began
	return effect, err
}

// write updates the files in an order that never leaves a source without its apt pin.
func (r *repository) write(ctx context.Context, s state, effect *model.Effect) error {
	if s.pin.wanted != "" {
		if err := r.put(ctx, s.pin, effect); err != nil {
			return err
		}
	}
	if err := r.writeSource(ctx, s, effect); err != nil || s.pin.wanted != "" {
		return err
	}
	return r.put(ctx, s.pin, effect)
}

// writeSource updates the source and the keyring in an order that never leaves the source without its key.
func (r *repository) writeSource(ctx context.Context, s state, effect *model.Effect) error {
	if s.keyring.wanted == "" {
		if err := r.put(ctx, s.source, effect); err != nil {
			return err
		}
		return r.put(ctx, s.keyring, effect)
	}
	if err := r.put(ctx, s.keyring, effect); err != nil {
		return err
	}
	err := r.put(ctx, s.source, effect)
	if err != nil && !s.keyring.Exists {
		_, undoErr := r.Disk.Remove(s.keyring.Path, false)
		err = errors.Join(err, undoErr)
	}
	return err
}

func (r *repository) put(ctx context.Context, f managed, effect *model.Effect) error {
	w := kit.Writer{Env: r.Env, Mode: &f.mode}
	switch {
	case !f.isDue():
		return nil
	case f.wanted == "":
		if r.backsUp {
			if err := r.BackUp(f.Path, effect); err != nil {
				return err
			}
		}
		done, err := r.Disk.Remove(f.Path, false) // removes a symlink, not its target
		effect.Began = effect.Began || done
		return err
	}
	if dir, err := r.Disk.Look(path.Dir(f.Path)); err == nil && dir.Kind == disk.Missing {
		if _, _, err := r.Disk.Put(path.Dir(f.Path), disk.NewFile{Kind: disk.Directory, Mode: new(uint32(0o755)), Parents: true, Labelling: disk.Labelling{ByPolicy: true}}); err != nil {
			return err
		}
	}
	return w.Write(ctx, f.File, f.wanted, effect)
}
