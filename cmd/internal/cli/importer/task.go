package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/cli/importer/playbook"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// conversion is the work on one task.
type conversion struct {
	*Project
	*playbook.Task
	*step
	draft     *draft
	module    module
	isHandler bool

	main      *entry // the first entry; nil where the task needs none
	user      string // its become_user, unless that is root or has no effect
	templates []string

	when []string // the conditions that the entries keep
	loop *yaml.Node
	with []playbook.Pair
}

// convert converts one task. assignments is the result of planAssignments.
func (p *Project) convert(d *draft, t *playbook.Task, assignments map[*playbook.Task]string, isHandler bool) *step {
	c := &conversion{Project: p, Task: t, step: &step{task: t}, draft: d, isHandler: isHandler, when: t.When}
	for _, pair := range t.Vars {
		c.with = append(c.with, playbook.Pair{Key: pair.Key, Value: clone(pair.Value)})
	}
	c.decide(t.Doubt)
	c.readLoop()
	c.readBecome()
	switch {
	case c.question != "":
	case t.Uses != nil:
		c.useUnit()
	case t.Module == "set_fact":
		c.decide(assignments[t])
	default:
		c.convertModule()
	}
	if c.question == "" && (c.main != nil || t.Module == "set_fact") {
		c.readChanges()
		c.bindNames()
	}
	c.checkKeywords()
	c.isForeign = slices.Contains(foreignModules, t.Module) && len(t.When) > 0
	c.addKeywords()
	c.keepCheck()
	c.asDecision = c.makeDecision()
	c.define()
	return c.step
}

// decide makes the task a decision, unless the reason is "". The first reason counts.
func (c *conversion) decide(reason string) { c.question = cmp.Or(c.question, reason) }

func (c *conversion) remark(text string) { c.step.remarks = append(c.step.remarks, text) }

// add adds an entry with the name of the task.
func (c *conversion) add(typ string) *entry {
	e := &entry{typ: typ, name: c.claim(typ, c.title())}
	c.main, c.entries = cmp.Or(c.main, e), append(c.entries, e)
	return e
}

// addNamed adds an entry whose name says which object it is about.
func (c *conversion) addNamed(typ, name string) *entry {
	e := &entry{typ: typ, name: name}
	if c.Name != "" && typ != model.FactType {
		e.set("description", str(c.title()))
	}
	c.main, c.entries = cmp.Or(c.main, e), append(c.entries, e)
	return e
}

// title returns the name of the task without Jinja, or else one made of its module. A handler is called as tasks notify it.
func (c *conversion) title() string {
	if c.isHandler && c.Name != "" {
		return strings.TrimSpace(c.Name)
	}
	title := cmp.Or(c.Name, c.Module+" "+cmp.Or(playbook.TextOf(c.Argument("dest", "path", "name", "pkg", "cmd")), c.Free))
	title = tag().ReplaceAllString(outputName().ReplaceAllString(title, "$1"), "")
	words := strings.Fields(strings.NewReplacer("{", "", "}", "").Replace(title))
	if c.Name == "" {
		words = words[:min(len(words), 4)]
	}
	return cmp.Or(strings.TrimSuffix(strings.Join(words, " "), "."), c.Module)
}

// claim returns a name that no other entry of a type has in the draft.
func (c *conversion) claim(typ, name string) string {
	free := name
	for n := 2; c.draft.names[model.Ref{Type: typ, Name: free}] || free == schema.Reserved; n++ {
		free = fmt.Sprintf("%s %d", name, n)
	}
	c.draft.names[model.Ref{Type: typ, Name: free}] = true
	return free
}

func (e *entry) set(property string, n *yaml.Node) {
	e.unset(property)
	e.properties = append(e.properties, playbook.Pair{Key: property, Value: n})
}

func (e *entry) unset(property string) {
	e.properties = slices.DeleteFunc(e.properties, func(p playbook.Pair) bool { return p.Key == property })
}

func (e *entry) get(property string) *yaml.Node {
	return findPair(e.properties, property)
}

func (e *entry) text(property string) string { return playbook.TextOf(e.get(property)) }

// useUnit adds the instance of a role, or of a file that is included in a loop. In a play, it is called as the play is.
func (c *conversion) useUnit() {
	typ, name := c.byUnit[c.Uses].name, "main"
	if c.draft.Play != nil {
		name = strings.TrimPrefix(c.draft.name, "play_")
	}
	c.addNamed(typ, c.claim(typ, name)).unset("description")
	if len(c.SharedTags) > 0 {
		c.remark("It also has the tags of later uses of this role: " + strings.Join(c.SharedTags, ", ") + ". Unlike in Ansible, --skip-tags with any of its tags skips it.")
	}
	used := c.byUnit[c.Uses]
	if used.isVaried && (c.user != "" || len(c.Environment) > 0) || used.isKept && used.keptAs != describe(used) {
		c.decide("it gives the role another become_user or environment than other uses do: let the resources of the role read them from variables, and give those under with")
	}
}

// readBecome finds the user of the task.
func (c *conversion) readBecome() {
	becomes, isSet := playbook.ReadTruth(c.Become)
	becomes = becomes || !isSet && (c.draft.becomes || c.Become != "")
	if c.BecomeUser != "root" && (becomes || !isSet) {
		c.user, c.runsAs = c.BecomeUser, c.BecomeUser
	}
	m := findModule(c.Module)
	switch {
	case becomes || !m.hasOwner || c.Elsewhere != "":
	case c.user != "":
		c.addRemark("Some tasks have become_user without become. They keep that user, as they did with ansible-playbook --become.")
	case isSet && c.draft.becomes && c.BecomeUser == "":
		c.decide("it runs as the user who logs in, and settle runs as root: name that user with user or owner")
	case c.becomesRoot:
		c.remark("Without become, Ansible ran this as the user who logs in. settle runs it as root.")
	}
}

// makeDecision returns the entry that stands for the task if it is a decision. It has the conditions that a
// load can evaluate, so that it stops only the hosts that the task is for.
func (c *conversion) makeDecision() *entry {
	e := &entry{typ: schema.Decision}
	if c.isForeign && !c.isHandler {
		e.typ = schema.Fail
	}
	e.name = c.claim(schema.Decision, c.title())
	isKnown := func(names []string) bool { return !slices.ContainsFunc(c.follow(names), c.isLate) }
	loop, with := c.loop, c.with
	if !isKnown(listNames(loop)) || loop != nil && hasForeignTag(loop) {
		loop = nil
	}
	with = slices.DeleteFunc(slices.Clone(with), func(p playbook.Pair) bool { return hasForeignTag(p.Value) })
	when := slices.DeleteFunc(slices.Clone(c.When), func(condition string) bool {
		names := listNamesInCode(condition)
		return !isKnown(names) || loop == nil && c.Loop().Key != "" && (slices.Contains(names, "item") || slices.Contains(names, c.loopVariable()))
	})
	needed := slices.Concat(listNames(loop), listNamesInCode(strings.Join(when, " ")))
	if !slices.ContainsFunc(with, func(p playbook.Pair) bool { return slices.Contains(needed, p.Key) }) {
		with = nil
	}
	c.addPlace(e, when, loop, with)
	return e
}
