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
	Node      *yaml.Node // nil for a synthetic task, such as the flush after `pre_tasks`
	Name      string
	Module    string // see ShortName
	Arguments []Pair
	Free      string // free-form arguments, such as a command line
	Uses      *Unit  // the role or looped task file that the task runs, or nil
	Headings  []string
	Context

	SharedTags []string // tags copied from skipped duplicate uses of the role
	needs      []*Task  // tasks that run the role's dependencies
}

// IsNever reports whether the task is tagged `never`, and so runs only on request.
func (t *Task) IsNever() bool {
	return slices.Contains(t.Tags, "never") && !slices.Contains(t.Tags, "always")
}

// Keyword returns the value of a keyword set on the task itself, or nil.
func (t *Task) Keyword(name string) *yaml.Node {
	if n := parse.Lookup(t.Node, name); n != nil && !parse.IsNull(n) {
		return n
	}
	return nil
}

// Loop returns the task's `loop` or `with_*` keyword and value, or the zero Pair.
func (t *Task) Loop() Pair {
	for _, p := range Pairs(t.Node) {
		if p.Key == "loop" || strings.HasPrefix(p.Key, "with_") {
			return p
		}
	}
	return Pair{}
}

// Context contains the keywords that tasks inherit from plays, roles, blocks and includes.
type Context struct {
	When          []string
	Inherited     int // number of inherited conditions at the start of When
	Tags          []string
	InheritedTags int // number of inherited tags at the start of Tags
	Notify        []string
	Listen        []string
	Vars          []Pair
	Environment   []*yaml.Node

	Become, BecomeUser, IgnoreErrors, NoLog, CheckMode, Timeout string // unparsed; may contain Jinja

	HidesDiff bool
	Elsewhere string // a keyword that changes where or how the task runs, such as `delegate_to`
	Doubt     string // why the task cannot be converted, regardless of its module

	isHandler bool
}

// keywords are the keys shared by tasks, blocks, roles and plays. Any other task key is the module name.
var keywords = strings.Fields(`name when tags notify listen vars environment become become_user become_method become_flags become_exe ignore_errors
	no_log check_mode diff register changed_when failed_when until retries delay loop loop_control args delegate_to delegate_facts run_once
	connection remote_user port async poll throttle timeout any_errors_fatal ignore_unreachable collections module_defaults debugger
	sudo sudo_user always_run static`)

// extend returns c with the keywords in the mapping n applied.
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

// ListConditions returns the conditions in the value of a keyword such as `when`. n may be nil.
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

// maxTasks limits the number of tasks after expanding includes.
const maxTasks = 100_000

// readTasks parses a task list, which may be nil, flattening blocks and includes.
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
			t.IgnoreErrors = outer.IgnoreErrors // `ignore_errors` on an include does not apply to the included tasks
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
		for _, inner := range r.readTasks(u, f, t.Keyword("block"), t.Context) { // a handler block listens for the names of its tasks
			t.Listen = slices.Concat(t.Listen, []string{inner.Name}, inner.Listen)
		}
		t.Listen = slices.DeleteFunc(t.Listen, func(name string) bool { return name == "" })
		return []*Task{t}
	}
	return addHeading(r.readTasks(u, f, t.Keyword("block"), t.Context), append(ListComments(t.Node), t.Name)...)
}

// addHeading attaches the comments of an enclosing block or include to its first task.
func addHeading(tasks []*Task, lines ...string) []*Task {
	if lines = slices.DeleteFunc(lines, func(line string) bool { return line == "" }); len(tasks) > 0 {
		tasks[0].Headings = append(lines, tasks[0].Headings...)
	}
	return tasks
}

// ListComments returns the YAML comment lines on a mapping and its keys, without the #.
func ListComments(n *yaml.Node) (lines []string) {
	texts := []string{n.HeadComment, n.LineComment}
	for _, part := range n.Content {
		texts = append(texts, part.HeadComment, part.LineComment, part.FootComment)
		for i := 0; part.Kind == yaml.MappingNode && i < len(part.Content); i++ { // module arguments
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

// readModule sets the task's module and arguments. If Ansible would reject the task, it reports an error and returns false.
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

// Argument returns the last non-null module argument with one of the given names, or nil.
func (t *Task) Argument(names ...string) *yaml.Node {
	for _, p := range slices.Backward(t.Arguments) {
		if slices.Contains(names, p.Key) && !parse.IsNull(p.Value) {
			return p.Value
		}
	}
	return nil
}
