package lower

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/manifests/internal/outputs"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// wantSecrets forces evaluation of an instance's secret outputs, so that they are redacted even if nothing reads them.
func (l *lowering) wantSecrets(in *instance) {
	for _, out := range in.folder.Outputs {
		if out.IsSecret {
			ref := model.Ref{Type: in.folder.Name, Name: strings.TrimPrefix(in.id, in.folder.Name+"#")}
			l.env.WantOutput(outputs.Key{Instance: ref, Name: out.Name}, in.folder.File.Pos(out.Value))
		}
	}
}

// evaluateOutput evaluates a declared output of an instance. All instances must be expanded first.
func (l *lowering) evaluateOutput(key outputs.Key) outputs.Output {
	id := key.Instance.String()
	if reader := l.instances[key.Reader]; reader != nil {
		id = cmp.Or(reader.local[key.Instance], id)
	}
	in := l.instances[id]
	if in == nil {
		return l.describeAbsent(key.Instance)
	}
	declared := in.folder.Outputs[slices.IndexFunc(in.folder.Outputs, func(o folders.Output) bool { return o.Name == key.Name })]
	waits := in.ListWaits()
	if declared.IsSecret && (in.Off != "" || len(waits) > 0) { // reports also show the values of disabled and waiting instances
		v, _, _ := l.env.Evaluate(in.frame("outputs"), declared.Value)
		l.env.Hide(v)
	}
	switch {
	case len(waits) > 0:
		return outputs.Waiting(waits)
	case in.Off != "":
		return outputs.Output{Absence: in.id + " is " + in.Off, Settings: in.Settings}
	}
	since := l.sink.Mark()
	v, found, ok := l.env.Evaluate(in.frame("outputs"), declared.Value)
	out := outputs.Output{Value: v, IsWrong: !ok, Settings: l.env.AddSettings(in.Settings, in.scope, declared.Value)}
	if v == (value.Null{}) {
		out.Value, out.Absence = nil, "the output is nil"
	}
	if declared.IsSecret {
		l.env.Hide(v)
	}
	for _, n := range declared.Require {
		text, more, isKnown := l.env.Evaluate(in.frame("outputs"), n)
		found.Add(more)
		out.IsWrong = out.IsWrong || !isKnown
		if !isKnown || text == (value.Null{}) {
			continue
		}
		for _, id := range in.find(model.CompleteRef(show(text))) {
			found.Add(eval.Found{After: []model.Value{{Pos: in.folder.File.Pos(n), Text: id}}})
		}
	}
	out.Missing, out.After, out.Facts = found.Missing, found.After, found.Facts
	l.blame(since, in)
	return out
}

// describeAbsent returns the result of reading an output of an undeclared instance. If an instance's name depends on an
// unread fact, the result waits for that fact.
func (l *lowering) describeAbsent(ref model.Ref) outputs.Output {
	l.sink.Budget.Spend(budget.Steps, len(l.uses[ref.Type]))
	if l.sink.Budget.IsExhausted() {
		return outputs.Output{IsWrong: true}
	}
	var names, waits []string
	for _, u := range l.uses[ref.Type] {
		names = append(names, u.Name)
		if u.IsUnnamed() {
			waits = append(waits, u.ListWaits()...)
		}
	}
	if len(waits) > 0 {
		return outputs.Waiting(waits)
	}
	// Do not suggest names that differ only in trailing digits: web2 is not a typo for web1. That also excludes the
	// identical name, which an instance private to another type may have.
	const digits = "0123456789"
	names = slices.DeleteFunc(names, func(name string) bool { return strings.TrimRight(name, digits) == strings.TrimRight(ref.Name, digits) })
	if meant := spelling.Suggest(ref.Name, names); meant != "" {
		return outputs.Output{IsWrong: true, Meant: ref.Type + "#" + meant}
	}
	return outputs.Output{Absence: "the manifest has no instance " + ref.String(), IsUndeclared: true}
}
