package programs

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/internal/user"
)

// prepareLeftover gives a leftover the keys to remove. It returns a change when there is nothing left to compare.
func (r *resource) prepareLeftover(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	if r.id != "" || r.isOfUndo {
		return nil, nil
	}
	if r.isTakenOver(ask) {
		return &kit.Change{}, nil
	}
	names, isWhole := strings.CutPrefix(r.object.Name, r.nameHolder()+" ")
	if !isWhole || !startsWithKey().MatchString(names) {
		return keepFor("its record does not tell the file; declare the key with ensure: absent"), nil
	}
	if r.textOf(propertyKey) == "" {
		if ended, err := r.recoverKeys(ctx, ask, names); ended != nil || err != nil {
			return ended, err
		}
	}
	if r.keys.recorded == nil {
		r.keys.recorded = r.listKeyLines()
	}
	if ask.IsAside { // the declared resources have not had their turn
		return nil, nil
	}
	return r.spareUnasked(), nil
}

// recoverKeys finds the keys that a record lacks as secrets in the file, by their fingerprints.
func (r *resource) recoverKeys(ctx context.Context, ask model.Ask, names string) (*kit.Change, error) {
	have, err := r.get(ctx, ask)
	switch {
	case err != nil:
		return nil, err
	case len(have[saysRefuse]) > 0:
		return keepFor(r.join(have[saysRefuse])), nil
	case r.keys.file == "": // the account is gone
		return &kit.Change{}, nil
	}
	file, err := r.env.ReadFile(nil, r.keys.file)
	lines := slices.DeleteFunc(sshkeys.Lines(file.Text), func(line string) bool {
		return !slices.Contains(strings.Split(names, ","), r.parseKey(line).name())
	})
	if len(lines) == 0 {
		return &kit.Change{}, err
	}
	r.Values = r.Values.With([]string{propertyKey}, toList(lines))
	return nil, nil
}

// isTakenOver reports whether ssh_keys decides the file by now. It may list the same key.
func (r *resource) isTakenOver(ask model.Ask) bool {
	if r.Keys != program.LoginKeys || r.textOf("path") != "" || ask.Owner == nil {
		return false
	}
	owner, _ := model.ParseRef(ask.Owner(user.KeyList(r.textOf("user"))))
	return owner.Type == model.ObjectUser
}

var startsWithKey = model.Pattern(`^(SHA256:|@)`)

// writer is a resource of a built-in type that decides the content of a file, or a piece of it.
type writer struct {
	ref     model.Ref
	isWhole bool
	text    string // of a line or a block
}

// WatchWriters returns a type that tells the runner what its resources write, so that pruning takes no key of theirs.
func (r *Runner) WatchWriters(t model.Type) model.Type {
	decode := t.Decode
	t.Decode = func(b *model.Body) model.Spec {
		spec := decode(b)
		if b.Off || b.Text(propertyEnsure) == "absent" {
			return spec
		}
		for _, c := range b.Objects {
			if c.Kind == model.ObjectPath && c.Role == model.RoleOwns && model.Overlap(c.Part, model.PartContent) {
				r.writers.Store(c.Name, append(r.listWriters(c.Name), writer{b.Ref, !model.IsPiece(c.Part), b.Text("line") + b.Text("content")}))
			}
		}
		return spec
	}
	return t
}

func (r *Runner) listWriters(file string) []writer {
	stored, _ := r.writers.Load(file)
	list, _ := stored.([]writer)
	return list
}

// findWriter returns the resource that may declare a key which pruning is about to remove, or "".
func (r *resource) findWriter() string {
	if r.id != "" || r.isOfUndo {
		return ""
	}
	for _, w := range r.listWriters(r.keys.file) {
		for _, line := range r.keys.diff {
			if w.isWhole || strings.Contains(w.text, sshkeys.KeyOf(r.parseKey(line[1:]).rest)) {
				return w.ref.String()
			}
		}
	}
	return ""
}

// spareUnasked leaves the keys of the declared resources that have not looked, as behind a guard. The others have printed @object.
func (r *resource) spareUnasked() *kit.Change {
	lines := slices.Clone(r.keys.recorded)
	for _, other := range r.listNeighbours() {
		if other.Absent || other.keys.hasLooked.Load() {
			continue
		}
		declared := other.mapKeys()
		lines = slices.DeleteFunc(lines, func(line string) bool {
			_, isDeclared := declared[r.parseKey(line).name()]
			return isDeclared
		})
		if len(lines) == 0 {
			return keepFor(other.id + " declares it too")
		}
	}
	r.Values = r.Values.With([]string{propertyKey}, toList(lines))
	return nil
}

// noteForeignKeys tells of a key that has left a list, and stays although nothing else of the list is removed.
func (r *resource) noteForeignKeys(ask model.Ask, c *kit.Change) {
	if r.id != "" || r.isOfUndo || c.Action != model.NoAction {
		return
	}
	left := r.mapKeys()
	for _, other := range r.listNeighbours() {
		for name := range other.mapKeys() {
			delete(left, name)
		}
	}
	for other := range r.departed.Range { // another leftover removes its own keys, or tells of them
		if name, _ := other.(string); name != r.object.Name && strings.HasPrefix(name, r.nameHolder()+" ") {
			maps.DeleteFunc(left, func(key, _ string) bool { return strings.Contains(name, key) })
		}
	}
	isLeft := func(line string) bool {
		_, ok := left[r.parseKey(line).name()]
		return ok
	}
	file, _ := r.env.ReadFile(ask.Ahead, r.keys.file) // without the file, no key is left
	if len(r.foreign) > 0 && slices.ContainsFunc(sshkeys.Lines(file.Text), isLeft) {
		c.Notes = append(c.Notes, "pruning leaves a key that settle has not added; to revoke it, declare it with ensure: absent")
	}
}
