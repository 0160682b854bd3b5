// Package typetest holds a resource type to the promises that all types make. It reads the cases
// of the type, and runs settle as a program on each of them.
package typetest

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/excerpt"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
)

// Case is one manifest with the facts that settle cannot know. Scripts run with sh -e in the
// directory of the manifest. @DIR@ stands for that directory.
type Case struct {
	Name    string
	At      model.Pos
	Edition int    // of its manifests; 0 leaves the key out
	As      string // the host of hosts.yaml that it runs as, or ""

	Machine  bool   // it changes more than its directory, so it needs a disposable machine
	Offline  bool   // it needs a disposable machine with a network of its own
	Packages string // of Debian, separated by blanks, that a disposable machine needs
	Program  string // without it on PATH the case is skipped
	Shares   string // cases with the same word may use one machine, so they must use different objects

	Files     map[string]string // by their paths beside the manifest
	Setup     string            // script that prepares the machine
	Resources Resources

	Conflict []string // ids of two resources: the manifest is refused, with the places of both
	ByHand   string   // script that makes the objects without settle, in place of the first apply
	MayRun   []string // the only ids of which the first plan may be uncertain
	Shows    []string // strings in the first plan
	Secret   string   // a string that no output and no file of the state has
	Rights   string   // a string in the output when a user without rights applies it
	Edit     string   // script that changes a source: the saved first plan is refused
	Verify   string   // script that succeeds after an apply
	Undone   string   // script that succeeds after the first apply was undone
	Drift    string   // script that undoes something: a saved plan is refused, and an apply repairs it
	Then     []Step   // what happens after the first apply and the drift
	Pruned   string   // script that succeeds after all resources have left the manifest, with --prune
	Kept     []string // ids of the resources whose objects are then left behind

	Waives map[string]string // checks that no case of this file can have, each with the reason
}

// Resources is the list of resources of a manifest, as YAML.
type Resources struct {
	Text string
	At   model.Pos // of its first character
}

// Step is a change of the manifest or of the machine, with what settle then has to do.
// Unless it is refused or stable, or has faults, one apply does as its plan says, and the next one nothing.
type Step struct {
	At        model.Pos
	Resources Resources // replaces those of the case
	Do        string    // script
	Shows     []string  // strings in the plan
	Refused   string    // a string with which both plan and apply fail
	Stable    bool      // there is nothing to do
	Verify    string    // script that succeeds afterwards, and replaces that of the case
	Undone    string    // script that succeeds after the apply was undone
	Faults    []string  // the ids that settle check finds without an apply; nil without the key
}

// NeedsMachine reports whether the case may only run on a disposable machine.
func (c *Case) NeedsMachine() bool { return c.Machine || c.Offline || c.Packages != "" }

// ListChecks returns for each check that can be waived whether the case has it.
func (c *Case) ListChecks() map[string]bool {
	return map[string]bool{
		"verify": c.Verify != "", "drift": c.Drift != "", "then": len(c.Then) > 0, "pruned": c.Pruned != "" || len(c.Kept) > 0,
		"rights": c.Rights != "", "secret": c.Secret != "", "edit": c.Edit != "", "conflict": len(c.Conflict) > 0, "by_hand": c.ByHand != "",
		"undo": c.hasUndo(),
	}
}

// excluded has the keys that would have no effect beside another key.
var excluded = [][2]string{
	{"conflict", "by_hand may_run shows secret rights edit verify drift then pruned kept undone"},
	{"by_hand", "may_run shows rights edit undone"},
	{"refused", "stable shows undone"},
	{"stable", "undone"},
	{"faults", "resources shows refused stable undone"},
}

// reader reads one file of cases.
type reader struct{ shape.Reader }

// ReadCases returns the cases of a file, or every mistake in it.
func ReadCases(path string, data []byte) ([]Case, model.Problems) {
	sink := entry.NewSink(path)
	r := reader{shape.Reader{File: parse.Parse(path, data, sink), Sink: sink}}
	var cases []Case
	if r.File.Root != nil {
		if _, isSafe := r.File.Check(parse.Counts{}, sink); isSafe {
			for _, n := range r.listItems(r.File.Root, "a list of cases", `begin each case with "- name:"`) {
				cases = append(cases, r.readCase(n, cases))
			}
		}
	}
	if len(cases) == 0 && sink.Count() == 0 {
		r.Refuse(model.Pos{File: path, Line: 1, Column: 1}, "the file has no case", `begin each case with "- name:"`)
	}
	return cases, excerpt.New([]*parse.File{r.File}, nil).Finish(sink.Problems())
}

func (r reader) readCase(n *yaml.Node, earlier []Case) Case {
	c, before := Case{At: r.File.Pos(n)}, r.Sink.Count()
	r.readKeys(n, map[string]any{
		"name": &c.Name, "edition": &c.Edition, "as": &c.As, "machine": &c.Machine, "offline": &c.Offline, "packages": &c.Packages, "program": &c.Program,
		"shares": &c.Shares, "files": &c.Files, "setup": &c.Setup, "resources": &c.Resources, "conflict": &c.Conflict, "by_hand": &c.ByHand,
		"may_run": &c.MayRun, "shows": &c.Shows, "secret": &c.Secret, "rights": &c.Rights, "edit": &c.Edit, "verify": &c.Verify,
		"drift": &c.Drift, "then": &c.Then, "pruned": &c.Pruned, "kept": &c.Kept, "waives": &c.Waives, "undone": &c.Undone,
	})
	switch {
	case r.Sink.Count() > before: // a misspelled key is not also a missing one
		return c
	case c.Name == "":
		r.Refuse(c.At, "the case has no name", "add name")
	case slices.ContainsFunc(earlier, func(e Case) bool { return e.Name == c.Name }):
		r.Refuse(c.At, "an earlier case has the name "+parse.Quote(c.Name), "choose another name")
	case c.Resources.Text == "":
		r.Refuse(c.At, "the case has no resources", `add "resources: |", and below it the list as in a manifest`)
	case parse.Lookup(n, "conflict") != nil && len(c.Conflict) != 2:
		r.Refuse(r.File.Pos(parse.Lookup(n, "conflict")), "want the ids of two resources", "write conflict: [TYPE#one, TYPE#other]")
	}
	for key := range parse.Pairs(parse.Lookup(n, "files")) {
		if !filepath.IsLocal(key.Value) {
			r.Refuse(r.File.Pos(key), parse.Quote(key.Value)+" is outside the directory of the case", "write a relative path, or make the file in setup")
		}
	}
	for key := range parse.Pairs(parse.Lookup(n, "waives")) {
		if _, isKnown := c.ListChecks()[key.Value]; !isKnown {
			r.refuseUnknown(key, "check", slices.Sorted(maps.Keys(c.ListChecks())))
		}
	}
	return c
}

// readKeys reads the values of a map into the fields that its keys name.
func (r reader) readKeys(n *yaml.Node, fields map[string]any) {
	for key, value := range r.listPairs(n) {
		r.Property = key.Value
		switch field := fields[key.Value]; {
		case field == nil:
			r.Property = ""
			r.refuseUnknown(key, "key", slices.Sorted(maps.Keys(fields)))
		case parse.IsNull(value):
			r.Refuse(r.File.Pos(key), "no value", "leave it out")
		default:
			r.readValue(parse.Target(value), field)
		}
		for _, rule := range excluded {
			if fields[rule[0]] != nil && parse.Lookup(n, rule[0]) != nil && slices.Contains(strings.Fields(rule[1]), key.Value) {
				r.Refuse(r.File.Pos(key), "it has no effect beside "+rule[0], "leave out one of the two")
			}
		}
	}
}

func (r reader) readValue(n *yaml.Node, field any) {
	switch to := field.(type) {
	case *string:
		*to = r.readString(n)
	case *bool:
		v, _ := r.ReadBool(n) // it has reported a mistake
		*to = v.Bool
	case *int:
		v, _ := r.Read(&model.Property{Kind: model.Count}, n) // as above
		*to = v.Int
	case *Resources:
		*to = r.readResources(n)
	case *[]string:
		*to = []string{}
		for _, item := range r.listItems(n, "a list of strings", "put it in brackets") {
			*to = append(*to, r.readString(item))
		}
	case *map[string]string:
		*to = map[string]string{}
		for key, value := range r.listPairs(n) {
			(*to)[key.Value] = r.readString(parse.Target(value))
		}
	case *[]Step:
		for _, item := range r.listItems(n, "a list of steps", `begin each step with "- "`) {
			s := Step{At: r.File.Pos(item)}
			r.readKeys(item, map[string]any{
				"resources": &s.Resources, "do": &s.Do, "shows": &s.Shows, "refused": &s.Refused, "stable": &s.Stable, "verify": &s.Verify, "undone": &s.Undone,
				"faults": &s.Faults,
			})
			*to = append(*to, s)
		}
	}
}

func (r reader) readString(n *yaml.Node) string {
	v, _ := r.ReadText(n, "a string") // it has reported a mistake
	return v.Text
}

// readResources wants a string, because scripts edit the manifest as it is written.
func (r reader) readResources(n *yaml.Node) Resources {
	if n.Kind != yaml.ScalarNode {
		r.RefuseForm(n, "the list as a string", `write "resources: |", and indent the list below it`)
	}
	at := r.File.Pos(n)
	if n.Style&yaml.LiteralStyle != 0 {
		first, _, _ := strings.Cut(n.Value, "\n")
		at.Line++
		at.Column = 1 + max(0, len(r.File.Text.Line(at.Line))-len(first))
	} else if n.Style != 0 {
		at.Column++ // the quote
	}
	return Resources{n.Value, at}
}

func (r reader) listItems(n *yaml.Node, want, suggestion string) (items []*yaml.Node) {
	if n.Kind != yaml.SequenceNode {
		r.RefuseForm(n, want, suggestion)
		return nil
	}
	for _, item := range n.Content {
		items = append(items, parse.Target(item))
	}
	return items
}

func (r reader) listPairs(n *yaml.Node) iter.Seq2[*yaml.Node, *yaml.Node] {
	if n.Kind != yaml.MappingNode {
		r.RefuseForm(n, "a map", `write lines of "KEY: VALUE"`)
	}
	return parse.Pairs(n)
}

func (r reader) refuseUnknown(key *yaml.Node, noun string, known []string) {
	suggestion := cmp.Or(entry.DidYouMean(schema.Near(key.Value, known, schema.Synonyms{})), "there are "+strings.Join(known, ", "))
	r.Refuse(r.File.Pos(key), fmt.Sprintf("unknown %s %s", noun, parse.Quote(key.Value)), suggestion)
}
