package playbook

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// roleUse is a reference to a role in `roles`, `dependencies`, `include_role` or `import_role`.
type roleUse struct {
	comments []string

	name string
	from string // `tasks_from`, or "main"
	pos  model.Pos
	node *yaml.Node // keywords and parameters; may be nil
	task *Task      // the `include_role` or `import_role` task, or nil
	of   *Task      // for a dependency, the task that runs the dependent role
}

func (r *reader) readRoleUses(f *parse.File, list *yaml.Node) (uses []roleUse) {
	if list == nil || parse.IsNull(list) {
		return nil
	}
	if list.Kind != yaml.SequenceNode {
		r.refuse(f.Pos(list), "want a list of roles, got "+parse.Describe(list), "begin each role with a dash")
	}
	for _, n := range list.Content {
		n = parse.Target(n)
		use := roleUse{name: TextOf(n), from: "main", pos: f.Pos(n), comments: ListComments(n)}
		if n.Kind == yaml.MappingNode {
			use.name, use.node = cmp.Or(TextOf(parse.Lookup(n, "role")), TextOf(parse.Lookup(n, "name"))), n
		}
		if use.name != "" {
			uses = append(uses, use)
		} else if list.Kind == yaml.SequenceNode {
			r.refuse(use.pos, "the item names no role", "add role: NAME")
		}
	}
	return uses
}

func (r *reader) includeRole(u *Unit, t *Task) []*Task {
	use := roleUse{name: TextOf(t.Argument("name", "role")), from: cmp.Or(TextOf(t.Argument("tasks_from")), "main"), pos: t.Pos, task: t}
	for _, p := range t.Arguments {
		if p.Key == "apply" {
			t.Context = t.extend(p.Value)
		} else if !slices.Contains([]string{"name", "role", "tasks_from", "public", "allow_duplicates", "rolespec_validate"}, p.Key) {
			t.Doubt = "settle has nothing like its parameter " + p.Key
		}
	}
	if use.name == "" {
		r.refuse(t.Pos, "the task names no role", "add name: NAME")
		return nil
	}
	if t.Doubt != "" {
		return []*Task{t}
	}
	return r.listRoles(u, use, t.Context, map[string]*Task{})
}

// listRoles returns one task for each of the role's dependencies, and one for the role. hasRun records the play's earlier
// role uses, by role and parameters, to skip duplicates.
func (r *reader) listRoles(u *Unit, use roleUse, c Context, hasRun map[string]*Task) (tasks []*Task) {
	t := &Task{Pos: use.pos, Node: use.node, Name: filepath.Base(use.name), Module: "role"}
	if use.task != nil {
		*t = *use.task
	} else if use.node == nil {
		t.Headings = use.comments
	}
	parameters := slices.DeleteFunc(Pairs(use.node), func(p Pair) bool { return p.Key == "role" || slices.Contains(keywords, p.Key) })
	t.Context = c.extend(use.node)
	t.Vars = slices.Concat(t.Vars, parameters)
	dir := r.findRole(u, use, t)
	if dir == "" {
		return []*Task{t}
	}
	meta := r.readMeta(dir, use.pos)
	key := dir + "\x00" + show(Without(cmp.Or(use.node, &yaml.Node{}), "role", "name", "tags"))
	mayRepeat, _ := ReadTruth(TextOf(parse.Lookup(meta.Root, "allow_duplicates")))
	if first := hasRun[key]; first != nil && !mayRepeat && first.standsFor(t) {
		first.addTags(t)
		use.of.noteNeed(first)
		return nil
	}
	use.of.noteNeed(t)
	needs := r.readRoleUses(meta, parse.Lookup(meta.Root, "dependencies"))
	if tasks = r.listDependencies(dir, needs, t, hasRun); t.Loop().Key != "" && len(tasks) > 0 {
		t.Doubt = "it runs a role with dependencies in a loop: give each role a for_each"
		return []*Task{t}
	}
	hasRun[key], t.Uses = t, r.readRole(dir, use)
	t.Uses.Needs, t.Uses.IsPublic = nil, parse.Lookup(meta.Root, "galaxy_info") != nil
	for _, need := range needs {
		t.Uses.Needs = append(t.Uses.Needs, need.name)
	}
	return append(tasks, t)
}

// standsFor reports whether the role use t runs whenever later would, making later redundant.
func (t *Task) standsFor(later *Task) bool {
	return (len(t.When) == 0 || slices.Equal(t.When, later.When)) && (!t.IsNever() || later.IsNever())
}

// addTags copies the tags of a skipped duplicate role use to t and its dependencies.
func (t *Task) addTags(later *Task) {
	missing := slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(later.Tags))), func(tag string) bool { return slices.Contains(t.Tags, tag) })
	if len(missing) == 0 || later.IsNever() {
		return
	}
	t.Tags, t.SharedTags = slices.Concat(t.Tags, missing), slices.Concat(t.SharedTags, missing)
	for _, need := range t.needs {
		need.addTags(later)
	}
}

// noteNeed records a role dependency. t may be nil.
func (t *Task) noteNeed(need *Task) {
	if t != nil {
		t.needs = append(t.needs, need)
	}
}

// listDependencies returns the tasks that run the dependencies of the role in dir.
func (r *reader) listDependencies(dir string, needs []roleUse, of *Task, hasRun map[string]*Task) (tasks []*Task) {
	if first := slices.Index(r.reading, dir); first >= 0 {
		r.refuse(of.Pos, "these roles depend on each other: "+strings.Join(r.reading[first:], ", ")+", "+dir, "take one of the dependencies out")
		return nil
	}
	r.reading = append(r.reading, dir)
	for _, need := range needs {
		need.of = of
		if r.count++; r.count <= maxTasks {
			tasks = append(tasks, r.listRoles(&Unit{Dir: dir, Role: dir}, need, of.Context, hasRun)...)
		}
	}
	r.reading = r.reading[:len(r.reading)-1]
	return tasks
}

// IsSame reports whether two YAML nodes have the same content.
func IsSame(a, b *yaml.Node) bool { return show(a) == show(b) }

// show serializes n for comparison.
func show(n *yaml.Node) string {
	text := parse.Target(n).Value
	for _, child := range parse.Target(n).Content {
		text += "(" + show(child) + ")"
	}
	return text
}

// findRole returns the role's directory. If there is none, it reports an error or sets t.Doubt, and returns "".
func (r *reader) findRole(u *Unit, use roleUse, t *Task) string {
	if ansiblecfg.IsTemplate(use.name + use.from) {
		t.Doubt = "the name of its role or file is computed: list the roles that it may stand for, each with a when"
		return ""
	}
	places := slices.Concat([]string{filepath.Join(filepath.Dir(use.pos.File), "roles"), filepath.Join(r.Dir, "roles")}, r.Config.RolesPath)
	if u.Role != "" {
		places = append(places, filepath.Dir(u.Dir))
	}
	for _, place := range append(places, filepath.Dir(use.pos.File), r.Dir, ".") {
		if dir := filepath.Join(place, use.name); hasEntries(dir) && (use.name != r.Path || place == ".") {
			return shorten(dir)
		}
	}
	switch {
	case filepath.IsAbs(use.name) && IsDir(use.name):
		return shorten(use.name)
	case strings.Count(use.name, ".") >= 2 && !strings.Contains(use.name, "/"):
		t.Doubt = "it is a role of a collection: copy it into roles, or use a role of the catalogue"
	case use.task != nil && use.task.mayBeSkipped():
		t.Doubt = "its role is missing: put the role into the project, and import it"
	default:
		r.refuse(use.pos, fmt.Sprintf("no role %q in %s", use.name, strings.Join(slices.Compact(places[1:]), ", ")),
			"correct the name, or put the role into the project: ansible-galaxy role install -p roles "+use.name)
	}
	return ""
}

// hasEntries reports whether dir is non-empty. A git submodule that is not checked out is empty.
func hasEntries(dir string) bool {
	entries, _ := os.ReadDir(dir) // the directory may be missing
	return len(entries) > 0
}

func (r *reader) readMeta(dir string, at model.Pos) *parse.File {
	if path := findMain(dir, "meta", "main"); path != "" {
		return cmp.Or(r.open(path, at, "file"), &parse.File{})
	}
	return &parse.File{}
}

// readRole returns the Unit for the role's task file use.from.
func (r *reader) readRole(dir string, use roleUse) *Unit {
	path, abs := findMain(dir, "tasks", use.from), dir
	if path == "" && use.from != "main" {
		r.refuse(use.pos, fmt.Sprintf("the role %s has no file tasks/%s", dir, use.from), "correct tasks_from")
	}
	u, key := r.roles[dir+"\x00\x00"+path], dir+"\x00\x00"+path
	if u != nil && !slices.Contains(r.reading, path) {
		return u
	}
	if full, err := filepath.Abs(dir); err == nil {
		abs = full
	}
	u = &Unit{Name: filepath.Base(abs), Source: cmp.Or(path, dir), Dir: dir, Role: filepath.Base(abs)}
	if name := strings.TrimSuffix(use.from, filepath.Ext(use.from)); name != "main" {
		u.Name += " " + name
	}
	if !slices.ContainsFunc(r.Units, func(other *Unit) bool { return other.Dir == dir && other.Role != "" }) {
		r.readValues(filepath.Join(dir, "defaults"), dir)
		r.readValues(filepath.Join(dir, "vars"), dir)
	}
	r.roles[key], r.Units = u, append(r.Units, u)
	u.Tasks = r.readRoleFile(u, path, use.pos, Context{})
	u.Handlers = r.readRoleFile(u, findMain(dir, "handlers", "main"), use.pos, Context{isHandler: true})
	return u
}

func (r *reader) readRoleFile(u *Unit, path string, at model.Pos, c Context) []*Task {
	if path == "" {
		return nil
	}
	outer := r.reading
	if c.isHandler { // not a cycle: a role that includes itself rereads its handlers
		r.reading = nil
	}
	defer func() { r.reading = outer }()
	f, _ := r.enter(path, at, "file of tasks")
	if f == nil {
		return nil
	}
	return r.readTasks(u, f, f.Root, c)
}
