package repository

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// managed is one of the two files, as it is and as it shall be.
type managed struct {
	kit.File
	wanted string // "" for a file that shall not exist
	mode   uint32
}

func (f managed) isDue() bool {
	if f.wanted == "" {
		return f.Exists
	}
	return f.Text != f.wanted || f.State.Kind == disk.Regular && f.State.Mode != f.mode
}

// state is the comparison of a repository with the machine.
type state struct {
	manager         string
	source, keyring managed
	downloads       bool // the wanted keyring is known only after a download
	renews          bool // the keyring is as declared, but a key in it has expired
}

func (s state) isDue() bool { return s.downloads || s.source.isDue() || s.keyring.isDue() }

// compare reads the two files, and makes what they shall hold as far as that needs no network.
func (r *repository) compare(ahead *model.Foresight) (s state, err error) {
	if s.manager, err = r.manager(); err != nil {
		return s, err
	}
	at := placesOf(s.manager, r.id)
	s.source.mode, s.keyring.mode = 0o644, 0o644 // apt reads the key as the user _apt
	if r.sensitive {
		s.source.mode = 0o600
	}
	if s.source.File, err = r.ReadFile(ahead, at.source); err != nil {
		return s, err
	}
	if s.keyring.File, err = r.ReadFile(ahead, at.keyring); err != nil || r.absent {
		return s, err
	}
	if s.source.wanted, err = r.text(s.manager); err != nil || r.key == nil {
		return s, err
	}
	if r.key.url == "" {
		s.keyring.wanted, err = r.readKey(ahead)
	} else if s.downloads = !r.key.isInstalled(s.keyring.Text); !s.downloads {
		s.keyring.wanted = s.keyring.Text
		s.renews = r.key.canRenew() && (r.key.hasAged(s.keyring.Text) || r.checkExpiry(s.manager, s.keyring.Text) != nil)
	}
	return s, err
}

// checkExpiry returns an error for a keyring of which apt accepts no key. rpm mostly ignores expiry.
func (r *repository) checkExpiry(manager, keyring string) error {
	if end := findEnd(keyring, r.key.now); manager == apt && !end.IsZero() {
		return fmt.Errorf("its publisher has not extended it since %s", end.Format(time.DateOnly))
	}
	return nil
}

// renew downloads a key again that has expired. When that fails the keyring stays, and the
// resource only warns: the lapse of a vendor must not stop all packages of the machine.
func (r *repository) renew(ctx context.Context, s *state, effect *model.Effect) {
	keyring, err := r.key.fetch(ctx, r.Download, r.sensitive)
	if err == nil {
		err = r.checkExpiry(s.manager, keyring)
	}
	if err != nil {
		effect.Reason = "its keyring stays"
		effect.Warnings = append(effect.Warnings, "the key has expired, and was not renewed: "+err.Error())
		return
	}
	s.keyring.wanted, effect.Reason = keyring, "the expired key was downloaded again"
}

// readKey returns the keyring for a key in a file.
func (r *repository) readKey(ahead *model.Foresight) (keyring string, err error) {
	f, err := r.ReadFile(ahead, r.key.path)
	if err != nil {
		return "", err
	}
	err = fs.ErrNotExist
	if f.Exists {
		keyring, err = r.key.makeKeyring([]byte(f.Text))
	}
	if err != nil {
		return "", fmt.Errorf("key %s: %w", r.key, err)
	}
	return keyring, nil
}

// Check compares the two files. It downloads nothing.
func (r *repository) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	d := model.Decision{Read: []string{"repository"}}
	s, err := r.compare(ask.Ahead)
	if err != nil || !s.isDue() && !s.renews {
		d.Reason = "as declared"
		return d, err
	}
	d.Act, d.Action, d.Diff = true, model.ActionChange, r.diff(s)
	object := packages.Repository(r.id)
	trace := model.Trace{Object: object, How: model.TraceChanged, Proof: r.prove(s.manager, s.source.wanted)}
	switch {
	case r.absent:
		d.Action, d.Causes, trace.How = model.ActionRemove, []model.Cause{{Kind: model.CauseUnwanted, Object: object}}, model.TraceGone
	case !s.source.Exists:
		d.Action, d.Causes, trace.How = model.ActionCreate, []model.Cause{{Kind: model.CauseMissing, Object: object}}, model.TraceCreated
	default:
		d.Causes = listDifferences(object, s)
	}
	if !s.isDue() { // the publisher may have nothing newer
		d.MayChange, d.Optional, d.Reason = true, true, "the key has expired: apply downloads it again"
	}
	d.Traces, d.Leaves = []model.Trace{trace}, listOutcomes(s)
	if err := r.NeedRoot("changing repositories"); err != nil {
		d.Obstacles = append(d.Obstacles, err)
	}
	// An earlier resource may remove the source that this one would contradict.
	if !ask.SkipGuards && !ask.Ahead.ChangesBelow("/etc/apt") {
		if err := r.checkSource(ctx, s); err != nil {
			d.Obstacles = append(d.Obstacles, err)
		}
	}
	return d, nil
}

// prove returns the proof of a trace.
func (m *machine) prove(manager, source string) string { return manager + " " + m.Sum(source) }

func listDifferences(object model.Object, s state) (causes []model.Cause) {
	if s.source.isDue() {
		causes = append(causes, model.Cause{Kind: model.CauseDiffers, Object: object, Property: "source"})
	}
	if s.downloads || s.renews || s.keyring.isDue() {
		causes = append(causes, model.Cause{Kind: model.CauseDiffers, Object: object, Property: "key"})
	}
	return causes
}

func listOutcomes(s state) (outcomes []model.Outcome) {
	for _, f := range []managed{s.source, s.keyring} {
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

// diff shows the source line by line, and keys by their fingerprints.
func (r *repository) diff(s state) string {
	if r.sensitive {
		return kit.Hidden
	}
	text := r.Diff(s.source.File, s.source.wanted, false)
	if s.source.wanted == "" {
		text = r.DiffRemoval(s.source.File, false)
	}
	if s.downloads || s.keyring.Text != s.keyring.wanted {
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

// checkSource refuses a source that would make every command of apt fail.
func (r *repository) checkSource(ctx context.Context, s state) error {
	if s.manager != apt || s.source.wanted == "" || s.source.Text == s.source.wanted {
		return nil
	}
	return r.CheckSource(ctx, s.source.Path, s.source.wanted)
}

// Run checks the key and the source before it writes anything.
func (r *repository) Run(ctx context.Context, _ model.Stage) (effect model.Effect, err error) {
	if err := r.NeedRoot("changing repositories"); err != nil {
		return effect, err
	}
	if r.timeout > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeoutCause(ctx, r.timeout, fmt.Errorf("%w after %s", model.ErrTimedOut, r.timeout))
		defer cancel()
	}
	s, err := r.compare(nil)
	if err == nil {
		err = r.checkSource(ctx, s)
	}
	if err == nil && s.downloads {
		s.keyring.wanted, err = r.key.fetch(ctx, r.Download, r.sensitive)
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

// write brings both files to their state, in an order that never leaves a source without its key.
func (r *repository) write(ctx context.Context, s state, effect *model.Effect) error {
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
		done, err := r.Disk.Remove(f.Path, false) // a link itself, not what it leads to
		effect.Began = effect.Began || done
		return err
	}
	if dir, err := r.Disk.Look(path.Dir(f.Path)); err == nil && dir.Kind == disk.Missing {
		if _, _, err := r.Disk.Put(path.Dir(f.Path), disk.NewFile{Kind: disk.Directory, Mode: new(uint32(0o755)), Parents: true}); err != nil {
			return err
		}
	}
	return w.Write(ctx, f.File, f.wanted, effect)
}
