package programs

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/internal/user"
)

// Each key is an object with a record of its own, so a leftover has one key.

func (r *resource) identifyKey(name string) model.Object {
	return model.Object{Kind: r.object.Kind, Name: r.nameHolder() + " " + name}
}

// claimKeys claims each key. A present one is only provided, because several resources may share it.
func (r *resource) claimKeys(b *model.Body) {
	for _, key := range r.listKeys() {
		switch {
		case key.name() == "", r.textOf(cmp.Or(r.Identity...)) == "": // a value is not known yet
		case r.Absent:
			b.Removes(propertyKey, r.identifyKey(key.name()))
		default:
			b.Provides(r.identifyKey(key.name()))
		}
	}
}

// traceKeys returns a trace for each declared key, and for each key of a host that they replace.
func (r *resource) traceKeys() (traces []model.Trace) {
	all, _ := r.valueOf(propertyKey)
	isSecret := r.hasSecret(all) // the redactor may not know a single line of a secret
	isTraced := map[string]bool{"": true}
	add := func(name string, how model.TraceKind, proof string) {
		if !isTraced[name] {
			isTraced[name] = true
			traces = append(traces, model.Trace{Object: r.identifyKey(name), How: how, Proof: proof})
		}
	}
	for _, line := range r.listKeyLines() {
		one := &resource{kind: r.kind, Instance: r.Instance, sensitive: r.sensitive}
		one.Values = slices.Clone(r.Values).With([]string{propertyKey}, toList([]string{line}))
		if isSecret {
			one.unset(propertyKey)
		}
		switch name := r.parseKey(line).name(); {
		case r.Absent:
			add(name, model.TraceGone, "")
		case slices.Contains(r.keys.found, name):
			add(name, model.TraceSeen, one.prove())
		default:
			add(name, model.TraceCreated, one.prove())
		}
	}
	for _, name := range r.keys.found {
		add(name, model.TraceGone, "")
	}
	return traces
}

// nameRevocation names a resource that revokes a key, or returns "" for a key that no report may show.
// The former resource may still have other keys, so the name ends as the fingerprint does.
func nameRevocation(left model.Leftover) string {
	stored, values, _ := readRecord(left)
	if _, hasKey := values.At(propertyKey); !hasKey || stored.Sensitive {
		return ""
	}
	const ending = 6
	return stored.Name + "-" + left.Name[max(0, len(left.Name)-ending):]
}

// prepareLeftover gives a leftover the key to remove. It returns a change when there is nothing left to compare.
func (r *resource) prepareLeftover(ctx context.Context, ask model.Ask) (*kit.Change, error) {
	if r.id != "" || r.isOfUndo {
		return nil, nil
	}
	if r.isTakenOver(ask) {
		return &kit.Change{}, nil
	}
	name, isWhole := strings.CutPrefix(r.object.Name, r.nameHolder()+" ")
	if !isWhole || !startsWithKey().MatchString(name) {
		return keepFor("its record does not tell the file; declare the key with ensure: absent"), nil
	}
	if r.textOf(propertyKey) == "" {
		return r.recoverKey(ctx, ask, name)
	}
	return nil, nil
}

// recoverKey finds a key that its record lacks as a secret in the file, by its fingerprint.
func (r *resource) recoverKey(ctx context.Context, ask model.Ask, name string) (*kit.Change, error) {
	have, err := r.get(ctx, ask)
	switch {
	case err != nil:
		return nil, err
	case len(have[saysRefuse]) > 0:
		kept := keepFor(r.join(have[saysRefuse]))
		kept.KeepsGate, kept.Warnings = true, []string{notRevoked + kept.Keep}
		return kept, nil
	case r.keys.file == "": // the account is gone
		return &kit.Change{}, nil
	}
	file, err := r.env.ReadFile(nil, r.keys.file)
	lines := slices.DeleteFunc(sshkeys.Lines(file.Text), func(line string) bool {
		return r.parseKey(line).name() != name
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
			if w.isWhole || strings.Contains(strings.Join(sshkeys.Lines(w.text), "\n"), sshkeys.KeyOf(r.parseKey(line[1:]).rest)) {
				return w.ref.String()
			}
		}
	}
	return ""
}
