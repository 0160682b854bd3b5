// Package playbook parses an Ansible playbook for package importer. It follows includes and role dependencies, but
// evaluates no Jinja. Paths are relative to the working directory.
//
// Start at Read. It returns a Site made of Units: plays, roles, and task files included in a loop.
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

// Site is a parsed playbook with everything it uses, or a single role.
type Site struct {
	LoginBecomes bool // ansible.cfg or the inventory enables `become`

	Path   string // playbook file or role directory
	Dir    string // playbook directory; the working directory for a single role
	Config *ansiblecfg.Config
	Hosts  []string // inventories or ansible.cfg given with --hosts
	Plays  []*Unit
	Units  []*Unit // plays, roles and looped task files, each before the units it uses

	// Values has every definition of each variable: in roles, plays, group_vars and host_vars.
	Values map[string][]Value
}

// Value is one definition of a variable.
type Value struct {
	Node *yaml.Node
	Role string // directory of the defining role; "" outside roles
	Rank Rank
}

// Rank is the Ansible precedence of a variable definition.
type Rank int

// Precedence levels, lowest first.
const (
	Default  Rank = iota // role defaults; also group and host variables, which other hosts lack
	Given                // play variables and group_vars/all
	OfRole               // a role's vars/main
	Included             // `include_vars` and `set_fact`
)

// Unit is a list of tasks with its own variables: a play, a role, or a task file included in a loop.
type Unit struct {
	Name     string
	Source   string // path of the task file
	Dir      string // role or playbook directory
	Role     string // role name; "" outside roles
	Tasks    []*Task
	Handlers []*Task
	Needs    []string // names of the role's dependencies
	IsPublic bool     // the role has `galaxy_info`
	Parent   *Unit    // the unit that includes this file in a loop; nil for a role or play
	Play     *Play    // nil unless the unit is a play
}

// Play contains the play keywords that tasks do not inherit.
type Play struct {
	Pos       model.Pos
	Hosts     []string // host patterns
	IsLocal   bool
	Vars      []Pair
	VarsFiles *yaml.Node // may be nil
	Roles     []*Unit    // items of `roles`, with their dependencies
	Others    []Pair     // keywords without a settle equivalent, such as `serial`
}

// Pair is a key and value in a YAML mapping.
type Pair struct {
	Key   string
	Value *yaml.Node
}

type reader struct {
	*Site
	problems model.Problems
	files    map[string]*parse.File
	roles    map[string]*Unit // cache of roles and looped task files
	reading  []string         // include stack, for cycle detection
	count    int              // tasks read so far
	playDir  string           // directory of the playbook that contains the current play
}

// Read parses the playbook or role at path. hosts lists inventories and may be empty. Any error is a model.Problems.
func Read(path string, hosts []string) (*Site, error) {
	r := &reader{Site: &Site{Path: filepath.Clean(path), Dir: ".", Hosts: hosts, Values: map[string][]Value{}}, files: map[string]*parse.File{}, roles: map[string]*Unit{}}
	isRole := IsDir(path)
	if !isRole {
		r.Dir = filepath.Dir(path)
	}
	var err error
	if r.Config, err = readConfig(r.Dir, hosts); err != nil {
		return nil, err
	}
	r.checkNamedConfigs()
	r.readInventoryValues()
	if isRole {
		r.readLoneRole()
	} else {
		r.readPlaybook(r.Path, model.Pos{File: r.Path}, Context{})
	}
	if len(r.problems) == 0 && len(r.Units) == 0 {
		r.refuse(model.Pos{File: r.Path}, "the playbook has no play", "name the file that you give to ansible-playbook")
	}
	if len(r.problems) > 0 {
		return nil, r.problems
	}
	return r.Site, nil
}

// readConfig reads the first ansible.cfg found in hosts, in the working directory (as Ansible does), or in dir.
func readConfig(dir string, hosts []string) (*ansiblecfg.Config, error) {
	if at := slices.IndexFunc(hosts, ansiblecfg.IsConfig); at >= 0 {
		return ansiblecfg.Read(hosts[at])
	}
	for _, path := range []string{"ansible.cfg", filepath.Join(dir, "ansible.cfg")} {
		if isFile(path) {
			return ansiblecfg.Read(path)
		}
	}
	return &ansiblecfg.Config{}, nil
}

// checkNamedConfigs rejects --hosts values that name several ansible.cfg files, or one without an inventory.
func (r *reader) checkNamedConfigs() {
	for _, path := range r.Hosts {
		switch {
		case !ansiblecfg.IsConfig(path):
		case path != r.Config.Path:
			r.refuse(model.Pos{File: path}, r.Config.Path+" is named too", "name only one")
		case len(r.Config.Inventory) == 0:
			r.refuse(model.Pos{File: path}, "the file has no inventory under [defaults]", "name the inventory in its place")
		}
	}
}

func (r *reader) refuse(pos model.Pos, message, suggestion string) {
	p := model.Problem{Pos: pos, Message: message, Suggestion: suggestion}
	if !slices.Contains(r.problems, p) {
		r.problems = append(r.problems, p)
	}
}

func (r *reader) readLoneRole() {
	if findMain(r.Path, "tasks", "main") == "" && findMain(r.Path, "meta", "main") == "" {
		r.refuse(model.Pos{File: r.Path}, "the directory is no role: it has no tasks/main.yml", "name a playbook, or the folder of one role")
		return
	}
	play := &Unit{Name: "main", Source: r.Path, Dir: ".", Play: &Play{Pos: model.Pos{File: r.Path}, Hosts: []string{"all"}}}
	r.Plays = []*Unit{play}
	use := roleUse{name: r.Path, pos: model.Pos{File: r.Path}, from: "main"}
	play.Tasks = r.listRoles(play, use, Context{}, map[string]*Task{})
}

// readPlaybook reads the plays in path. at is the source position for errors.
func (r *reader) readPlaybook(path string, at model.Pos, outer Context) {
	f, leave := r.enter(path, at, "playbook")
	if f == nil {
		return
	}
	defer leave()
	for _, n := range r.listMaps(f, f.Root, "play") {
		key := slices.IndexFunc(Pairs(n), func(p Pair) bool { return slices.Contains([]string{"import_playbook", "include"}, ShortName(p.Key)) })
		if key < 0 {
			r.readPlay(f, n, outer)
			continue
		}
		other := Pairs(n)[key].Value
		name, _, _ := strings.Cut(strings.Replace(other.Value, "{{ playbook_dir }}", ".", 1), " ")
		if ansiblecfg.IsTemplate(other.Value) && !isFile(filepath.Join(filepath.Dir(path), name)) {
			r.refuse(f.Pos(other), "the name of the playbook is computed", "write the path, or import that playbook by itself")
			continue
		}
		r.readPlaybook(filepath.Join(filepath.Dir(path), name), f.Pos(other), outer.extend(n))
	}
}

// playKeys are the keywords valid on plays but not on tasks.
var playKeys = strings.Fields(`hosts roles tasks pre_tasks post_tasks handlers vars_files vars_prompt gather_facts gather_subset gather_timeout
	fact_path force_handlers max_fail_percentage order serial strategy user`)

func (r *reader) readPlay(f *parse.File, n *yaml.Node, outer Context) {
	play := &Play{Pos: f.Pos(n), Hosts: Texts(parse.Lookup(n, "hosts")), Vars: Pairs(parse.Lookup(n, "vars")), VarsFiles: parse.Lookup(n, "vars_files")}
	u := &Unit{Name: TextOf(parse.Lookup(n, "name")), Source: f.Path, Dir: filepath.Dir(f.Path), Play: play}
	if !r.checkPlay(f, n, play) {
		return
	}
	r.playDir = u.Dir
	r.readConnection(n, play)
	r.Plays, r.Units = append(r.Plays, u), append(r.Units, u)
	r.noteValues(parse.Lookup(n, "vars"), "", Given)
	for _, path := range u.ListVarsFiles() {
		r.readValues(u.FindVarsFile(path), "")
	}
	c := outer.extend(Without(n, "vars", "connection", "remote_user", "port"))
	if r.LoginBecomes {
		c.Become = cmp.Or(c.Become, "true")
	}
	hasRun := map[string]*Task{}
	add := func(tasks []*Task, isFlushed bool) {
		if isFlushed && len(tasks) > 0 && len(u.Tasks) > 0 {
			u.Tasks = append(u.Tasks, &Task{Module: "meta", Free: "flush_handlers", Pos: play.Pos})
		}
		u.Tasks = append(u.Tasks, tasks...)
	}
	add(r.readTasks(u, f, parse.Lookup(n, "pre_tasks"), c), false)
	var roles []*Task
	for _, use := range r.readRoleUses(f, parse.Lookup(n, "roles")) {
		roles = append(roles, r.listRoles(u, use, c, hasRun)...)
	}
	for _, t := range roles {
		if t.Uses != nil {
			play.Roles = append(play.Roles, t.Uses)
		}
	}
	add(append(roles, r.readTasks(u, f, parse.Lookup(n, "tasks"), c)...), true)
	add(r.readTasks(u, f, parse.Lookup(n, "post_tasks"), c), true)
	handlers := c
	handlers.When, handlers.Tags, handlers.isHandler = nil, nil, true
	u.Handlers = r.readTasks(u, f, parse.Lookup(n, "handlers"), handlers)
}

// readConnection determines whether the play targets the local machine.
func (r *reader) readConnection(n *yaml.Node, play *Play) {
	play.IsLocal = slices.Equal(play.Hosts, []string{"localhost"}) || slices.Equal(play.Hosts, []string{"127.0.0.1"})
	runsHere := TextOf(parse.Lookup(n, "connection")) == "local"
	if runsHere && slices.Equal(play.Hosts, []string{"all"}) && r.ListInventories() == nil {
		play.IsLocal = true
	} else if runsHere && !play.IsLocal {
		play.Others = append(play.Others, Pair{"connection", parse.Lookup(n, "connection")})
	}
}

// checkPlay reports whether Ansible would accept the play, and fills play.Others.
func (r *reader) checkPlay(f *parse.File, n *yaml.Node, play *Play) bool {
	before := len(r.problems)
	for key, under := range parse.Pairs(n) {
		switch {
		case !slices.Contains(playKeys, key.Value) && !slices.Contains(keywords, key.Value):
			r.refuse(f.Pos(key), fmt.Sprintf("%q is no keyword of a play", key.Value), "correct it; for a file of tasks, name its playbook or its role")
		case slices.Contains([]string{"serial", "vars_prompt", "remote_user", "port", "max_fail_percentage", "any_errors_fatal", "force_handlers"}, key.Value):
			play.Others = append(play.Others, Pair{key.Value, under})
		case key.Value == "user": // old name of `remote_user`
			play.Others = append(play.Others, Pair{"remote_user", under})
		}
	}
	if len(r.problems) == before && len(play.Hosts) == 0 {
		r.refuse(f.Pos(n), "the play names no hosts", "add hosts: all, or a group")
	}
	return len(r.problems) == before
}

// ListVarsFiles returns the play's `vars_files`. From a nested list of alternatives, it picks the first that exists or is
// templated.
func (u *Unit) ListVarsFiles() (names []string) {
	if u.Play.VarsFiles == nil || u.Play.VarsFiles.Kind != yaml.SequenceNode {
		return Texts(u.Play.VarsFiles)
	}
	for _, item := range u.Play.VarsFiles.Content {
		choices := Texts(parse.Target(item))
		if at := slices.IndexFunc(choices, func(name string) bool { return ansiblecfg.IsTemplate(name) || u.FindVarsFile(name) != "" }); choices != nil {
			names = append(names, choices[max(at, 0)])
		}
	}
	return names
}

// FindVarsFile resolves a `vars_files` item to a path, or "" if the file is missing.
func (u *Unit) FindVarsFile(name string) string {
	name = strings.Replace(name, "{{ playbook_dir }}", ".", 1)
	return findFirst(filepath.Join(u.Dir, "vars", name), filepath.Join(u.Dir, name))
}

// IsDir reports whether path is a directory, following symlinks.
func IsDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// findFirst returns the first path that is a regular file, or "".
func findFirst(paths ...string) string {
	if at := slices.IndexFunc(paths, isFile); at >= 0 {
		return paths[at]
	}
	return ""
}
