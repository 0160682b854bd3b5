// Package typetest tests that a resource type behaves as all types must: an apply matches its plan, a second apply changes
// nothing, and so on. It reads test cases from the type's cases.yaml, and runs the settle binary on each. `settle type
// test` and the tests in cmd/settle/e2e/contract call it.
//
// Start with Case, then read listChecks. A Place is the directory in which a case runs, and a check is one test of a case.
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

// Case is one test case: a manifest and the expected behaviour. Its scripts run with `sh -e` in the manifest's directory,
// and @DIR@ expands to that directory.
type Case struct {
	Name string
	At   model.Pos
	As   string // the host in hosts.yaml to run as, or ""

	Machine  bool   // changes more than its directory, so needs a disposable machine
	Offline  bool   // needs a disposable machine with its own network
	Packages string // space-separated Debian packages to install on a disposable machine
	Program  string // the case is skipped unless this executable is on PATH
	Shares   string // cases with the same value may share a machine, so must use different objects

	Files     map[string]string // file contents by path, relative to the manifest
	Setup     string            // script that prepares the machine
	Resources Resources

	Conflict []string // two resource ids that settle must report as conflicting
	ByHand   string   // script that creates the objects, replacing the first apply
	MayRun   []string // the only ids that the first plan may show as "may run"
	Shows    []string // strings that the first plan must contain
	Secret   string   // string that must not appear in any output or state file
	Rights   string   // string expected in the output of an unprivileged apply
	Edit     string   // script that edits a source file, which must invalidate a saved plan
	Verify   string   // script that must succeed after an apply
	Undone   string   // script that must succeed after the first apply is rolled back
	Drift    string   // script that causes drift, which must invalidate a saved plan and be corrected
	Then     []Step   // further steps after the first apply and Drift
	Pruned   string   // script that must succeed after all resources are pruned
	Kept     []string // ids of the resources whose objects pruning must keep

	Waives map[string]string // tests that no case in this file can have, with the reason for each
}

// Resources is the list of resources of a manifest, as YAML.
type Resources struct {
	Text string
	At   model.Pos // position of the first character of Text
}

// Step is a change to the manifest or the machine, with the expected result. Unless Refused, Stable or Faults is set, the
// next apply must match its plan, and a second apply must change nothing.
type Step struct {
	At        model.Pos
	Resources Resources // replaces Case.Resources
	Do        string    // script to run first
	Shows     []string  // strings that the plan must contain
	Refused   string    // plan and apply must both fail with this string
	Stable    bool      // the apply must change nothing
	Verify    string    // script that must succeed afterwards; replaces Case.Verify
	Undone    string    // script that must succeed after the apply is rolled back
	Faults    []string  // ids that `settle check` must report, without an apply; nil if unset
}

// NeedsMachine reports whether the case may only run on a disposable machine.
func (c *Case) NeedsMachine() bool { return c.Machine || c.Offline || c.Packages != "" }

// ListChecks maps the name of each optional test to whether the case includes it.
func (c *Case) ListChecks() map[string]bool {
	return map[string]bool{
		"verify": c.Verify != "", "drift": c.Drift != "", "then": len(c.Then) > 0, "pruned": c.Pruned != "" || len(c.Kept) > 0,
		"rights": c.Rights != "", "secret": c.Secret != "", "edit": c.Edit != "", "conflict": len(c.Conflict) > 0, "by_hand": c.ByHand != "",
		"undo": c.hasUndo(),
	}
}

// excluded pairs a key of cases.yaml with the keys that have no effect when it is set.
var excluded = [][2]string{
	{"conflict", "by_hand may_run shows secret rights edit verify drift then pruned kept undone"},
	{"by_hand", "may_run shows rights edit undone"},
	{"refused", "stable shows undone"},
	{"stable", "undone"},
	{"faults", "resources shows refused stable undone"},
}

// reader parses one cases.yaml.
type reader struct{ shape.Reader }

// ReadCases parses a cases.yaml, and returns its cases and all validation errors.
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
	edition := 3 // the only valid value, as in a manifest
	r.readKeys(n, map[string]any{
		"name": &c.Name, "edition": &edition, "as": &c.As, "machine": &c.Machine, "offline": &c.Offline, "packages": &c.Packages, "program": &c.Program,
		"shares": &c.Shares, "files": &c.Files, "setup": &c.Setup, "resources": &c.Resources, "conflict": &c.Conflict, "by_hand": &c.ByHand,
		"may_run": &c.MayRun, "shows": &c.Shows, "secret": &c.Secret, "rights": &c.Rights, "edit": &c.Edit, "verify": &c.Verify,
		"drift": &c.Drift, "then": &c.Then, "pruned": &c.Pruned, "kept": &c.Kept, "waives": &c.Waives, "undone": &c.Undone,
	})
	switch {
	case r.Sink.Count() > before: // do not also report a misspelled key as missing
		return c
	case edition != 3:
		r.Refuse(r.File.Pos(parse.Lookup(n, "edition")), "every case runs with the rules of edition 3", "remove the key edition; see settle help upgrading")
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

// readKeys decodes each value of the YAML map n into the pointer that fields has for its key.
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
		v, _ := r.ReadBool(n) // errors go to r.Sink
		*to = v.Bool
	case *int:
		v, _ := r.Read(&model.Property{Kind: model.Count}, n) // errors go to r.Sink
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
	v, _ := r.ReadText(n, "a string") // errors go to r.Sink
	return v.Text
}

// readResources reads `resources`. It must be a YAML string, because test scripts edit the manifest's exact text.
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
		at.Column++ // skip the opening quote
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
