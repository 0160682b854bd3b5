// Package playbook reads a playbook of Ansible, with the roles and the files of tasks that it uses. It
// follows includes and dependencies, and evaluates nothing. Its paths start at the working directory.
package playbook

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Site is a playbook with all that it uses, or one role.
type Site struct {
	LoginBecomes bool // ansible.cfg or the inventory turns become on

	Path   string // of the playbook or the role
	Dir    string // of the playbook; the working directory for a role
	Config *ansiblecfg.Config
	Hosts  []string // the inventories that the user has named, or an ansible.cfg
	Plays  []*Unit
	Units  []*Unit // the plays, the roles and their parts, each before those that it uses

	// Values has every definition of each variable: in roles, plays, group_vars and host_vars.
	Values map[string][]Value
}

// Value is one definition of a variable.
type Value struct {
	Node *yaml.Node
	Role string // the directory of the role whose file has it; "" for another file
	Rank Rank
}

// Rank says which definition of a variable wins in Ansible.
type Rank int

// The ranks, the lowest first.
const (
	Default  Rank = iota // of a role. The value of a group or a host has this rank too, since other hosts lack it
	Given                // by a play, or by group_vars/all
	OfRole               // in vars/main
	Included             // by include_vars or set_fact
)

// Unit is a list of tasks that has values of its own: a play, a role, or a file that is included in a loop.
type Unit struct {
	Name     string // of the play, the role or the file
	Source   string // the file of its tasks
	Dir      string // where its files are: the role, or the directory of the playbook
	Role     string // the name of the role that it belongs to; "" for a part of a play
	Tasks    []*Task
	Handlers []*Task
	Needs    []string // the roles that it depends on
	IsPublic bool     // it describes itself for Ansible Galaxy
	Parent   *Unit    // that includes this file in a loop; nil for a role or a play
	Play     *Play    // nil for another unit
}

// Play holds the keywords of a play that its tasks do not inherit.
type Play struct {
	Pos       model.Pos
	Hosts     []string // patterns
	IsLocal   bool
	Vars      []Pair
	VarsFiles *yaml.Node // may be nil
	Roles     []*Unit    // under roles, with their dependencies
	Others    []Pair     // such as serial
}

// Pair is a key of a map with its value.
type Pair struct {
	Key   string
	Value *yaml.Node
}

// reader reads one site.
type reader struct {
	*Site
	problems model.Problems
	files    map[string]*parse.File
	roles    map[string]*Unit // by the file of their tasks
	reading  []string         // the files that include each other, the outermost first
	count    int              // of the tasks so far
}

// Read reads the playbook or the role at a path. hosts may be empty. Every error is model.Problems.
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

// readConfig reads the ansible.cfg among hosts. Without one it reads that of the working directory, as Ansible
// does, or else the one beside the playbook.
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

// checkNamedConfigs refuses an ansible.cfg under which a run would find no hosts.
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
	p := model.Problem{Pos: pos, Advice: model.Advice{Message: message, Suggestion: suggestion}}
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

// readPlaybook reads the plays of a file that is named at a place.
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
		if IsTemplate(other.Value) && !isFile(filepath.Join(filepath.Dir(path), name)) {
			r.refuse(f.Pos(other), "the name of the playbook is computed", "write the path, or import that playbook by itself")
			continue
		}
		r.readPlaybook(filepath.Join(filepath.Dir(path), name), f.Pos(other), outer.extend(n))
	}
}

// playKeys are the keywords of a play that a task does not have.
var playKeys = strings.Fields(`hosts roles tasks pre_tasks post_tasks handlers vars_files vars_prompt gather_facts gather_subset gather_timeout
	fact_path force_handlers max_fail_percentage order serial strategy user`)

func (r *reader) readPlay(f *parse.File, n *yaml.Node, outer Context) {
	play := &Play{Pos: f.Pos(n), Hosts: Texts(parse.Lookup(n, "hosts")), Vars: Pairs(parse.Lookup(n, "vars")), VarsFiles: parse.Lookup(n, "vars_files")}
	u := &Unit{Name: TextOf(parse.Lookup(n, "name")), Source: f.Path, Dir: filepath.Dir(f.Path), Play: play}
	if !r.checkPlay(f, n, play) {
		return
	}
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

// readConnection finds out whether a play is for the local machine.
func (r *reader) readConnection(n *yaml.Node, play *Play) {
	play.IsLocal = slices.Equal(play.Hosts, []string{"localhost"}) || slices.Equal(play.Hosts, []string{"127.0.0.1"})
	runsHere := TextOf(parse.Lookup(n, "connection")) == "local"
	if runsHere && slices.Equal(play.Hosts, []string{"all"}) && r.ListInventories() == nil {
		play.IsLocal = true
	} else if runsHere && !play.IsLocal {
		play.Others = append(play.Others, Pair{"connection", parse.Lookup(n, "connection")})
	}
}

// checkPlay refuses a play that Ansible refuses, and notes the keywords that only a play has.
func (r *reader) checkPlay(f *parse.File, n *yaml.Node, play *Play) bool {
	before := len(r.problems)
	for key, under := range parse.Pairs(n) {
		switch {
		case !slices.Contains(playKeys, key.Value) && !slices.Contains(keywords, key.Value):
			r.refuse(f.Pos(key), fmt.Sprintf("%q is no keyword of a play", key.Value), "correct it; for a file of tasks, name its playbook or its role")
		case slices.Contains([]string{"serial", "vars_prompt", "remote_user", "port", "max_fail_percentage", "any_errors_fatal", "force_handlers"}, key.Value):
			play.Others = append(play.Others, Pair{key.Value, under})
		case key.Value == "user": // its name in old versions
			play.Others = append(play.Others, Pair{"remote_user", under})
		}
	}
	if len(r.problems) == before && len(play.Hosts) == 0 {
		r.refuse(f.Pos(n), "the play names no hosts", "add hosts: all, or a group")
	}
	return len(r.problems) == before
}

// ListVarsFiles returns the items of the vars_files of a play. Of a list among them it takes the first file that exists or is computed.
func (u *Unit) ListVarsFiles() (names []string) {
	if u.Play.VarsFiles == nil || u.Play.VarsFiles.Kind != yaml.SequenceNode {
		return Texts(u.Play.VarsFiles)
	}
	for _, item := range u.Play.VarsFiles.Content {
		choices := Texts(parse.Target(item))
		if at := slices.IndexFunc(choices, func(name string) bool { return IsTemplate(name) || u.FindVarsFile(name) != "" }); choices != nil {
			names = append(names, choices[max(at, 0)])
		}
	}
	return names
}

// FindVarsFile returns the path of an item of the vars_files of a play, "" if there is no such file.
func (u *Unit) FindVarsFile(name string) string {
	name = strings.Replace(name, "{{ playbook_dir }}", ".", 1)
	return findFirst(filepath.Join(u.Dir, "vars", name), filepath.Join(u.Dir, name))
}

// IsDir reports whether a path leads to a directory.
func IsDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// findFirst returns the first path that leads to a file, or "".
func findFirst(paths ...string) string {
	if at := slices.IndexFunc(paths, isFile); at >= 0 {
		return paths[at]
	}
	return ""
}
