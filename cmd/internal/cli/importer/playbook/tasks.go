package playbook

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Task is one task or handler, with the keywords that it inherits.
type Task struct {
	Pos       model.Pos
	Node      *yaml.Node // nil for a step that no file has, such as the flush after pre_tasks
	Name      string
	Module    string // without the name of a known collection
	Arguments []Pair
	Free      string // the arguments that are no pairs, such as a command
	Uses      *Unit  // the role or the file that it runs; nil for another task
	Headings  []string
	Context

	SharedTags []string // that a use of a role has from the later uses which it stands for
	needs      []*Task  // the uses of the roles on which its role depends
}

// IsNever reports whether the task runs only when its tag is asked for.
func (t *Task) IsNever() bool {
	return slices.Contains(t.Tags, "never") && !slices.Contains(t.Tags, "always")
}

// Keyword returns a keyword that the task itself has, nil for none.
func (t *Task) Keyword(name string) *yaml.Node {
	if n := parse.Lookup(t.Node, name); n != nil && !parse.IsNull(n) {
		return n
	}
	return nil
}

// Loop returns the keyword of the task's loop with its value, and the zero value for none.
func (t *Task) Loop() Pair {
	for _, p := range Pairs(t.Node) {
		if p.Key == "loop" || strings.HasPrefix(p.Key, "with_") {
			return p
		}
	}
	return Pair{}
}

// Context holds the keywords that pass from plays, roles, blocks and includes to tasks.
type Context struct {
	When          []string
	Inherited     int // how many of these conditions are not the task's own
	Tags          []string
	InheritedTags int // the same for these
	Notify        []string
	Listen        []string
	Vars          []Pair
	Environment   []*yaml.Node

	Become, BecomeUser, IgnoreErrors, NoLog, CheckMode, Timeout string // as they are written

	HidesDiff bool
	Elsewhere string // a keyword that runs the task in another place or way
	Doubt     string // why the task cannot be converted whatever its module is

	isHandler bool
}

// keywords are those that tasks, blocks, roles and plays share. A key of a task that is none names its module.
var keywords = strings.Fields(`name when tags notify listen vars environment become become_user become_method become_flags become_exe ignore_errors
	no_log check_mode diff register changed_when failed_when until retries delay loop loop_control args delegate_to delegate_facts run_once
	connection remote_user port async poll throttle timeout any_errors_fatal ignore_unreachable collections module_defaults debugger
	sudo sudo_user always_run static`)

// extend returns the context with the keywords of a map.
func (c Context) extend(n *yaml.Node) Context {
	c.Inherited, c.InheritedTags = len(c.When), len(c.Tags)
	texts := map[string]*string{
		"become": &c.Become, "sudo": &c.Become, "become_user": &c.BecomeUser, "sudo_user": &c.BecomeUser,
		"ignore_errors": &c.IgnoreErrors, "no_log": &c.NoLog, "check_mode": &c.CheckMode, "timeout": &c.Timeout,
	}
	for _, p := range Pairs(n) {
		text := TextOf(p.Value)
		if field := texts[p.Key]; field != nil {
			*field = text
		}
		switch p.Key {
		case "when":
			c.When = slices.Concat(c.When, ListConditions(p.Value))
		case "tags":
			c.Tags = slices.Concat(c.Tags, splitTags(Texts(p.Value)))
		case "notify":
			c.Notify = Texts(p.Value)
		case "listen":
			c.Listen = slices.Concat(c.Listen, Texts(p.Value))
		case "vars":
			c.Vars = slices.Concat(c.Vars, Pairs(p.Value))
		case "environment":
			c.Environment = append(slices.Clip(c.Environment), p.Value)
		case "diff":
			shows, _ := ReadTruth(text)
			c.HidesDiff = !shows
		case "delegate_to", "run_once", "connection", "remote_user", "async", "module_defaults", "become_flags":
			if truth, isTruth := ReadTruth(text); truth || !isTruth {
				c.Elsewhere = cmp.Or(c.Elsewhere, p.Key)
			}
		}
	}
	return c
}

// ListConditions returns the conditions under a keyword such as when, which may be nil.
func ListConditions(n *yaml.Node) (conditions []string) {
	for _, text := range Texts(n) {
		if truth, isTruth := ReadTruth(text); isTruth && len(text) > 1 {
			text = fmt.Sprint(truth)
		}
		conditions = append(conditions, strings.TrimSpace(text))
	}
	return conditions
}

func splitTags(texts []string) (tags []string) {
	for _, text := range texts {
		for tag := range strings.SplitSeq(text, ",") {
			if tag = strings.TrimSpace(tag); tag != "skip_ansible_lint" {
				tags = append(tags, tag)
			}
		}
	}
	return tags
}

// maxTasks ends a site whose files include each other very often.
const maxTasks = 100_000

// readTasks returns the tasks of a list, which may be nil, with those of its blocks and includes.
func (r *reader) readTasks(u *Unit, f *parse.File, list *yaml.Node, outer Context) (tasks []*Task) {
	for _, n := range r.listMaps(f, list, "task") {
		if r.count++; r.count > maxTasks {
			r.refuse(model.Pos{File: r.Path}, "the playbook has more than 100,000 tasks", "import its plays one by one")
			return nil
		}
		t := &Task{Pos: f.Pos(n), Node: n, Name: TextOf(parse.Lookup(n, "name")), Context: outer.extend(n)}
		switch {
		case parse.Lookup(n, "block") != nil:
			tasks = append(tasks, r.readBlock(u, f, t)...)
		case !r.readModule(f, t):
		case t.Module == "include_tasks":
			t.IgnoreErrors = outer.IgnoreErrors // its own is about the include alone
			fallthrough
		case t.Module == "include" || t.Module == "import_tasks":
			tasks = append(tasks, r.includeTasks(u, t)...)
		case t.Module == "include_role" || t.Module == "import_role":
			tasks = append(tasks, r.includeRole(u, t)...)
		default:
			tasks = append(tasks, t)
		}
	}
	return tasks
}

func (r *reader) readBlock(u *Unit, f *parse.File, t *Task) []*Task {
	if t.Keyword("rescue") != nil || t.Keyword("always") != nil {
		t.Module, t.Doubt = "block", "settle has no rescue and no always: an undo takes a failed run back, and ignore_failure lets a run go on"
		for _, inner := range r.readTasks(u, f, t.Keyword("block"), t.Context) { // as a handler, it stands for those in it
			t.Listen = slices.Concat(t.Listen, []string{inner.Name}, inner.Listen)
		}
		t.Listen = slices.DeleteFunc(t.Listen, func(name string) bool { return name == "" })
		return []*Task{t}
	}
	return addHeading(r.readTasks(u, f, t.Keyword("block"), t.Context), append(ListComments(t.Node), t.Name)...)
}

// addHeading gives the first of some tasks the comments of the block or the include around them.
func addHeading(tasks []*Task, lines ...string) []*Task {
	if lines = slices.DeleteFunc(lines, func(line string) bool { return line == "" }); len(tasks) > 0 {
		tasks[0].Headings = append(lines, tasks[0].Headings...)
	}
	return tasks
}

// ListComments returns the lines of the comments at a map and at its keys, without their #.
func ListComments(n *yaml.Node) (lines []string) {
	texts := []string{n.HeadComment, n.LineComment}
	for _, part := range n.Content {
		texts = append(texts, part.HeadComment, part.LineComment, part.FootComment)
		for i := 0; part.Kind == yaml.MappingNode && i < len(part.Content); i++ { // the arguments
			texts = append(texts, part.Content[i].HeadComment, part.Content[i].LineComment)
		}
	}
	for line := range strings.Lines(strings.Join(append(texts, n.FootComment), "\n")) {
		if line = strings.TrimSpace(line); line != "" && !strings.Contains(line, "noqa") {
			lines = append(lines, strings.TrimPrefix(strings.TrimPrefix(line, "#"), " "))
		}
	}
	return lines
}

// readModule finds the module of a task and its arguments. It returns false after reporting a task that Ansible refuses.
func (r *reader) readModule(f *parse.File, t *Task) bool {
	modules := slices.DeleteFunc(Pairs(t.Node), func(p Pair) bool { return slices.Contains(keywords, p.Key) || strings.HasPrefix(p.Key, "with_") })
	switch {
	case len(modules) == 0:
		r.refuse(t.Pos, "the task names no module", "add one, or correct the indentation of the task")
		return false
	case len(modules) > 1 && ShortName(modules[0].Key) != "include":
		r.refuse(f.Pos(modules[1].Value), fmt.Sprintf("the task has both %s and %s, and neither is a keyword", modules[0].Key, modules[1].Key), "correct the word or its indentation")
		return false
	}
	t.Module, t.Vars = modules[0].Key, slices.Concat(t.Vars, modules[1:])
	value := modules[0].Value
	text := TextOf(value)
	if t.Module == "action" || t.Module == "local_action" {
		if t.Module == "local_action" {
			t.Elsewhere = t.Module
		}
		t.Module, text, _ = strings.Cut(strings.TrimSpace(cmp.Or(text, TextOf(parse.Lookup(value, "module")))), " ")
		value = Without(value, "module")
	}
	t.Module = ShortName(t.Module)
	t.Arguments, t.Free = parseArguments(t.Module, text)
	t.Arguments = slices.Concat(Pairs(t.Keyword("args")), t.Arguments, Pairs(value))
	if TextOf(t.Keyword("args")) != "" {
		t.Doubt = "its arguments are computed: write them out"
	}
	return true
}

// Argument returns the last value that the task gives under one of some names, nil for none and for null.
func (t *Task) Argument(names ...string) *yaml.Node {
	for _, p := range slices.Backward(t.Arguments) {
		if slices.Contains(names, p.Key) && !parse.IsNull(p.Value) {
			return p.Value
		}
	}
	return nil
}
