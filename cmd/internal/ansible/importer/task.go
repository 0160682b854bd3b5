package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// conversion is the state for converting one task.
type conversion struct {
	*Project
	*playbook.Task
	*step
	draft     *draft
	module    module
	isHandler bool

	main      *entry // the task's main resource; nil if it needs none
	user      string // `become_user`; "" if it is root or has no effect
	templates []string

	when []string // conditions for the generated resources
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
	c.remarkOnUndo()
	c.asDecision = c.makeDecision()
	c.define()
	return c.step
}

// decide marks the task for a manual decision, unless reason is "". The first reason is kept.
func (c *conversion) decide(reason string) { c.question = cmp.Or(c.question, reason) }

func (c *conversion) remark(text string) { c.step.remarks = append(c.step.remarks, text) }

// add adds a resource named after the task.
func (c *conversion) add(typ string) *entry {
	e := &entry{typ: typ, name: c.claim(typ, c.title())}
	c.main, c.entries = cmp.Or(c.main, e), append(c.entries, e)
	return e
}

// addNamed adds a resource with an explicit name, such as the name of the managed object.
func (c *conversion) addNamed(typ, name string) *entry {
	e := &entry{typ: typ, name: name}
	if c.Name != "" && typ != model.FactType {
		e.set("description", str(c.title()))
	}
	c.main, c.entries = cmp.Or(c.main, e), append(c.entries, e)
	return e
}

// title returns the task's name without Jinja, or a name derived from its module. A handler's name is kept, because
// `notify` refers to it.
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

// claim reserves a unique name for a resource of type typ, adding a number if needed.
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

// useUnit adds the resource that runs a role, or a task file included in a loop. In a play, the resource is named after the
// play.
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

// readBecome determines which user the task runs as.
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

// makeDecision returns the placeholder to write if the task needs a manual decision. It keeps the conditions that can be
// evaluated at load time, so that it stops only the affected hosts.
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
