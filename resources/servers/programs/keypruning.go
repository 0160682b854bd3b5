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
	"github.com/settle-cm/settle/resources/servers/user"
)

// identifyKey returns the object for a single key. Each key has its own ownership record, so keys are pruned individually.

func (r *resource) identifyKey(name string) model.Object {
	return model.Object{Kind: r.object.Kind, Name: r.nameHolder() + " " + name}
}

// claimKeys registers each key as an object. A present key is provided rather than owned, because several resources may
// declare it.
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

// traceKeys returns an ownership record update for each declared key, and for each host key that they replace.
func (r *resource) traceKeys() (traces []model.Trace) {
	all, _ := r.valueOf(propertyKey)
	isSecret := r.hasSecret(all) // test the whole value: the redactor may miss a single line of a secret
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

// nameRevocation suggests a name for a resource that revokes an orphaned key, or returns "" if the key is secret. The name
// ends with part of the fingerprint, because the original resource may still exist with other keys.
func nameRevocation(left model.Leftover) string {
	stored, values, _ := readRecord(left)
	if _, hasKey := values.At(propertyKey); !hasKey || stored.Sensitive {
		return ""
	}
	const ending = 6
	return stored.Name + "-" + left.Name[max(0, len(left.Name)-ending):]
}

// prepareLeftover ensures that an orphan has the key to remove. If it returns a change, that is the final result, and no
// comparison is needed.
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

// recoverKey looks up a secret key, which the ownership record omits, in the key file by its fingerprint.
func (r *resource) recoverKey(ctx context.Context, ask model.Ask, name string) (*kit.Change, error) {
	have, err := r.get(ctx, ask)
	switch {
	case err != nil:
		return nil, err
	case len(have[saysRefuse]) > 0:
		kept := keepFor(r.join(have[saysRefuse]))
		kept.KeepsGate, kept.Unmet = true, []string{notRevoked + kept.Keep}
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

// isTakenOver reports whether `ssh_keys` of a `user` resource now manages the file. It may list the same key.
func (r *resource) isTakenOver(ask model.Ask) bool {
	if r.Keys != program.LoginKeys || r.textOf("path") != "" || ask.Owner == nil {
		return false
	}
	owner, _ := model.ParseRef(ask.Owner(user.KeyList(r.textOf("user"))))
	return owner.Type == model.ObjectUser
}

var startsWithKey = model.Pattern(`^(SHA256:|@)`)

// writer is a resource of a built-in type that manages all or part of a file's content.
type writer struct {
	ref     model.Ref
	isWhole bool
	text    string // content of a `line` or `block` resource
}

// WatchWriters wraps t to record what its resources write to files, so that pruning does not remove an ssh key that they
// declare.
func (r *Runner) WatchWriters(t model.Type) model.Type {
	decode := t.Decode
	t.Decode = func(b *model.Body) model.Spec {
		spec := decode(b)
		if b.Off || b.Text(propertyEnsure) == "absent" {
			return spec
		}
		for _, c := range b.Objects.Claims {
			if c.Kind == model.ObjectPath && c.Relation == model.ClaimOwns && model.Overlap(c.Part, model.PartContent) {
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

func (w writer) mayWrite(key string) bool {
	return w.isWhole || strings.Contains(strings.Join(sshkeys.Lines(w.text), "\n"), sshkeys.KeyOf(key))
}

// WritesKey reports whether a resource of a built-in type may write a line with this ssh key into file.
func (r *Runner) WritesKey(file, key string) bool {
	return slices.ContainsFunc(r.listWriters(file), func(w writer) bool { return w.mayWrite(key) })
}

// findWriter returns the id of a resource that may still declare the key that is about to be pruned, or "".
func (r *resource) findWriter() string {
	if r.id != "" || r.isOfUndo {
		return ""
	}
	for _, w := range r.listWriters(r.keys.file) {
		for _, line := range r.keys.diff {
			if w.mayWrite(r.parseKey(line[1:]).rest) {
				return w.ref.String()
			}
		}
	}
	return ""
}
