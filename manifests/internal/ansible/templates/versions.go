package templates

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// renderFile renders a template, and adds a note if ansible-core 2.19 would give a different result.
func (r *rendering) renderFile(file *jinja.File, c jinja.Context) (string, *jinja.Error) {
	c.Rules = r.set.Rules
	if r.set.differing[file] {
		return file.Render(c)
	}
	text, d, failure := file.RenderBoth(c)
	if c.Rules.Spare.IsExhausted() && !r.set.hasNotedLimit {
		r.set.hasNotedLimit = true
		r.Sink.Note(r.Problem(r.Path.Pos, "the comparison with ansible-core 2.19 ends here, because it takes too long", outside.ChooseAnsible))
	}
	if d == nil || r.unknown {
		return text, failure
	}
	r.set.differing = entry.Put(r.set.differing, file, true)
	message := "ansible-core 2.19 and later may give another result here"
	if d.IsCertain {
		message = "ansible-core 2.19 and later give another result here"
	}
	message += listLines(d.Lines)
	if types := compareTypes(d.Former, d.Native); types != "" {
		message += ": " + d.Name + " is " + types
	}
	r.Sink.Note(r.Problem(d.Pos, message, outside.ChooseAnsible))
	return text, failure
}

func listLines(lines []int) string {
	var numbers []string
	for _, line := range lines {
		numbers = append(numbers, strconv.Itoa(line))
	}
	switch len(lines) {
	case 0:
		return ""
	case 1:
		return " and in line " + numbers[0]
	}
	return " and in lines " + strings.Join(numbers, ", ")
}

// compareTypes describes a value's types under ansible-core 2.14 and 2.19, or returns "" unless they are known to differ.
// It omits the values, because the 2.19 value may be a form of a secret that is not redacted.
func compareTypes(former, native py.Value) string {
	if native == nil || py.Identical(native, py.NotCompared()) || former.Describe() == native.Describe() {
		return ""
	}
	return fmt.Sprintf("%s in 2.14 and %s in 2.19", former.Describe(), native.Describe())
}

// leaves holds the ansible-core 2.19 result for each rendered string in a Deferred.
type leaves struct {
	byNode map[*yaml.Node]py.Value
	differ bool
}

// add records the 2.14 and 2.19 results for one string. native is nil if they are equal.
func (l *leaves) add(n *yaml.Node, former, native py.Value) {
	l.byNode = entry.Put(l.byNode, n, cmp.Or(native, former))
	l.differ = l.differ || native != nil
}

// assemble builds the value of d under ansible-core 2.19, or returns nil if it is the same as under 2.14.
func (r *rendering) assemble(d *Deferred, former py.Value, l leaves) py.Value {
	if !r.set.Rules.Compares || !l.differ && !py.Is[*py.Undefined](former) {
		return nil
	}
	native := converter{}.convert(outside.WrittenWith(d.File, d.Node, func(n *yaml.Node) (any, bool) {
		if v := l.byNode[n]; v != nil {
			return rendered{v}, true
		}
		return rendered{py.NotCompared()}, jinja.IsTemplate(n.Value) // not rendered, since 2.14 stops at the first undefined string
	}))
	if py.Identical(former, native) {
		return nil
	}
	return native
}

// Difference reports that a variable from an Ansible file would have a different value under ansible-core 2.19.
type Difference struct {
	model.Pos
	model.Advice
	HasSameText bool // only the type differs, as with 8 and "8"
}

// describeDifference compares a rendered value under ansible-core 2.14 and 2.19, and returns nil if there is no difference.
func describeDifference(of *Deferred, got *result) *Difference {
	name, former, native := of.Name, got.forJinja, py.Export(got.native)
	if native == nil || py.Identical(former, native) {
		return nil
	}
	missing := py.Find(native, py.Is[*py.Undefined])
	if missing != nil && py.Is[*py.Undefined](former) {
		return nil
	}
	d := &Difference{Pos: of.File.Pos(of.Node), Message: "ansible-core 2.19 and later give " + name + " another value", Suggestion: outside.ChooseAnsible}
	if missing != nil {
		d.Message = "ansible-core 2.19 and later may give " + name + " another value"
	} else if types := compareTypes(former, native); types != "" {
		d.Message += ": it is " + types
	}
	d.HasSameText = py.Identical(py.SpellNumbers(former), py.SpellNumbers(native))
	return d
}

// findManaged returns the value of ansible_managed when no variable overrides it.
func (r *rendering) findManaged() py.Value {
	const own = py.Str("Managed by settle")
	var s outside.Managed
	if r.set.Managed != nil {
		s = r.set.Managed()
	}
	switch {
	case s.Problem != "" && !r.set.Rules.Compares:
		panic(py.Errorf("read ansible_managed: %s", s.Problem))
	case s.Place == "" || s.Text == string(own):
		return own
	case r.set.Rules.Compares:
		if !r.set.hasNotedManaged {
			r.Sink.Note(r.Problem(r.Path.Pos, "settle reads ansible_managed ("+s.Place+") only with the key ansible", outside.ChooseAnsible))
		}
		r.set.hasNotedManaged = true
		return own
	case strings.ContainsAny(strings.ReplaceAll(s.Text, "%%", ""), "{}%"):
		panic(py.Errorf("ansible_managed (%s) has a field with { or %%, which settle does not fill in", s.Place).
			Suggest("write a fixed text there, or set the variable ansible_managed"))
	}
	return py.Str(strings.ReplaceAll(s.Text, "%%", "%"))
}
