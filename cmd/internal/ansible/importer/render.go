package importer

import (
	"cmp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/manifests/schema"
)

// page builds the contents of a generated YAML file.
type page struct {
	strings.Builder
	lines   int
	current string // resource type of the last entry written
	margin  string // prefix for every line
	isTrial bool   // the output is only for a test load
}

// add appends text, indenting each line.
func (w *page) add(indent, text string) {
	for line := range strings.Lines(strings.TrimSuffix(text, "\n") + "\n") {
		if w.lines++; line != "\n" {
			w.WriteString(w.margin + indent)
		}
		w.WriteString(line)
	}
}

// separate adds a blank line after a multi-line entry.
func (w *page) separate() {
	if w.current != "" {
		w.add("", "")
	}
}

func (w *page) comment(indent string, lines ...string) {
	for _, text := range lines {
		for line := range strings.Lines(text) {
			w.add(indent, strings.TrimRight("# "+line, " \n"))
		}
	}
}

func encode(n *yaml.Node) string {
	var b strings.Builder
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	_ = e.Encode(n) // parsed and generated nodes always encode
	return b.String()
}

func (w *page) key(name string, n *yaml.Node) {
	w.add("", encode(mapOf([]playbook.Pair{{Key: name, Value: n}}, 0)))
}

// render returns the type.yaml for d. With isTrial it omits the manual decisions, which would fail the test load.
func (p *Project) render(d *draft, isTrial bool) string {
	p.requireMakers(d)
	w := &page{isTrial: isTrial}
	w.comment("", "Imported from "+relate(p.site.Dir, d.Source)+". See: settle help from-ansible")
	if len(d.Needs) > 0 {
		w.comment("", "The role depends on "+strings.Join(d.Needs, ", ")+". Each play lists its dependencies before it.")
	}
	w.key("description", str(describe(d)))
	w.add("", "expressions: jinja")
	if d.Play != nil {
		w.add("", "play: true")
	}
	w.key("directory", str(relate(p.folderOf(d), d.Dir)))
	if len(d.varsFrom) > 0 {
		w.key("vars_from", &yaml.Node{Kind: yaml.SequenceNode, Content: d.varsFrom})
	}
	if len(d.vars) > 0 {
		w.key("vars", mapOf(d.vars, 0))
	}
	if slices.ContainsFunc(d.steps, func(s *step) bool { return s.has("package") }) {
		w.add("", "defaults:\n  package: {removals: true}  # as in Ansible, apt may remove a package that is in the way")
	}
	p.renderSteps(w, "resources", d.steps)
	if len(d.handlers) > 0 {
		p.renderSteps(w, "handlers", d.handlers)
	}
	return w.String()
}

// has reports whether s was converted to a resource of type typ.
func (s *step) has(typ string) bool {
	return s.question == "" && slices.ContainsFunc(s.entries, func(e *entry) bool { return e.typ == typ })
}

// listEntries returns the entries to write for s: its resources, or the placeholder for a manual decision.
func (s *step) listEntries() []*entry {
	if s.question != "" {
		return []*entry{s.asDecision}
	}
	return slices.Concat(s.guards, s.entries)
}

// renderSteps writes the `resources` or `handlers` list. Handlers and test loads get no `section` groups. Test loads omit
// manual decisions, except for handlers, which `notify` refers to.
func (p *Project) renderSteps(w *page, key string, steps []*step) {
	if w.isTrial && key != "handlers" {
		steps = slices.DeleteFunc(slices.Clone(steps), func(s *step) bool { return s.question != "" })
	}
	w.current = ""
	w.add("", "\n"+key+choose(slices.ContainsFunc(steps, func(s *step) bool { return len(s.listEntries()) > 0 }), ":", ": []"))
	for len(steps) > 0 {
		p.renderHeadings(w, steps[0])
		shared, count := findSection(steps)
		if count == 0 || w.isTrial || key == "handlers" {
			p.renderStep(w, steps[0], section{})
			steps = steps[1:]
			continue
		}
		w.separate()
		shared.renderHead(w)
		w.margin, w.current = "      ", ""
		for i, s := range steps[:count] {
			if i > 0 {
				p.renderHeadings(w, s)
			}
			p.renderStep(w, s, shared)
		}
		w.margin, w.current, steps = "", schema.Section, steps[count:]
	}
}

// renderHeadings writes the comments of the Ansible blocks and includes that start at s.
func (p *Project) renderHeadings(w *page, s *step) {
	if len(s.task.Headings) > 0 {
		w.separate()
		w.comment("  ", p.shorten(s.task.Headings)...)
		w.current = ""
	}
}

func (p *Project) renderStep(w *page, s *step, shared section) {
	comments := p.listComments(s)
	if len(s.listEntries()) == 0 {
		w.separate()
		w.comment("  ", comments...)
		w.current = ""
	}
	for _, e := range s.listEntries() {
		properties := shared.strip(p.dropIdleHandlers(e.properties))
		if e == s.asDecision {
			properties = append([]playbook.Pair{{Key: "message", Value: literal(s.question)}}, properties...)
		}
		if w.isTrial && e.typ != schema.Fail { // a condition on an unread fact would hide errors in the other properties
			properties = dropConditions(properties, s.late)
		}
		e.render(w, properties, comments)
		comments = nil
	}
}

// shorten strips the manifest's directory from the start of each line.
func (p *Project) shorten(lines []string) (short []string) {
	for _, line := range lines {
		short = append(short, strings.TrimPrefix(line, p.site.Dir+"/"))
	}
	return short
}

// listComments returns the YAML comments to write above the resources of s.
func (p *Project) listComments(s *step) (lines []string) {
	t := s.task
	if t.Node != nil && s.question != "" {
		return append(p.shorten([]string{s.place() + choose(s.runsAs != "", ", as the user "+s.runsAs, "")}), encode(&yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{clone(t.Node)}}))
	}
	if t.Node != nil {
		lines = playbook.ListComments(t.Node)
	}
	if s.has("fact") && t.Name != "" {
		lines = append(lines, t.Name)
	}
	if len(s.entries) > 0 || s.question != "" {
		return append(lines, s.remarks...)
	}
	reason := map[string]string{"set_fact": "See vars.", "include_vars": "See vars_from.", "debug": "It only printed something."}[t.Module]
	return append(lines, strings.TrimSuffix(cmp.Or(t.Name, t.Module), ".")+": "+cmp.Or(strings.Join(s.remarks, " "), reason, "It needs no resource."))
}

func (e *entry) render(w *page, properties []playbook.Pair, comments []string) {
	if e.typ == schema.Flush {
		w.separate()
		w.comment("  ", comments...)
		w.add("  ", "- "+e.typ)
		w.current = ""
		return
	}
	name := str(e.name)
	if e.from = w.lines + 1; len(properties) == 0 && len(comments) == 0 {
		w.separate()
		w.add("  ", "- "+e.typ+": "+encode(list(name)))
		w.current, e.to = "", w.lines
		return
	}
	if w.current != e.typ {
		w.separate()
		w.add("  ", "- "+e.typ+":")
	}
	w.comment("      ", comments...)
	item := &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{name, mapOf(properties, 0)}}
	w.add("      ", encode(&yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{item}}))
	w.current, e.to = e.typ, w.lines
}

// dropConditions returns properties with the given conditions removed from `when`.
func dropConditions(properties []playbook.Pair, conditions []string) []playbook.Pair {
	e := entry{properties: slices.Clone(properties)}
	rest := slices.DeleteFunc(playbook.Texts(e.get("when")), func(condition string) bool { return slices.Contains(conditions, condition) })
	if e.unset("when"); len(rest) > 0 {
		e.set("when", oneOrList(rest, 0))
	}
	return e.properties
}

// dropIdleHandlers removes from `notify` the handlers that generate no resource, such as a package index update.
func (p *Project) dropIdleHandlers(properties []playbook.Pair) []playbook.Pair {
	at := slices.IndexFunc(properties, func(pair playbook.Pair) bool { return pair.Key == "notify" })
	if at < 0 {
		return properties
	}
	properties = slices.Clone(properties)
	names := slices.DeleteFunc(playbook.Texts(properties[at].Value), p.isIdleHandler)
	if properties[at].Value = oneOrList(names, 0); len(names) == 0 {
		return slices.Delete(properties, at, at+1)
	}
	return properties
}

func (p *Project) isIdleHandler(name string) bool {
	if p.isBusy == nil {
		p.isBusy = map[string]bool{}
		for _, d := range p.drafts {
			for _, s := range d.handlers {
				for _, topic := range append([]string{s.task.Name, d.Role + " : " + s.task.Name}, s.task.Listen...) {
					p.isBusy[topic] = p.isBusy[topic] || len(s.entries) > 0 || s.question != ""
				}
			}
		}
	}
	isBusy, isKnown := p.isBusy[name]
	return isKnown && !isBusy
}
