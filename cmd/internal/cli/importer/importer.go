// Package importer converts a playbook of Ansible into a manifest and types with expressions: jinja. What it
// converts does the same, and every other task becomes a decision. It runs nothing, and replaces no file.
//
// It copies Jinja, and translates none. It then loads its own result, and makes a decision of each task that the loader
// refuses. The resources of such a type are called tasks in the code: the files tasks.go below manifests read, evaluate
// and order them.
//
// Each module of Ansible has a row in table.go, which names the rule that converts it. Package playbook reads plays,
// roles and includes.
package importer

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/cli/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/project/typetable"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// Options say what to convert.
type Options struct {
	Path     string // of the playbook or the role
	Manifest string // the name of the new manifest, which lies beside the playbook
	Ansible  string // the value of its key ansible

	Hosts []string // the inventories, or an ansible.cfg; nil for those that the site has by default
}

// Project is a converted site that is not written yet.
type Project struct {
	Options
	site   *playbook.Site
	types  map[string]*model.Type // that settle ships, by name
	drafts []*draft
	byUnit map[*playbook.Unit]*draft

	becomesRoot, becomesOther, updatesIndex bool // some task of the site does

	remarks     []string
	withheld    map[string]origin // the variables that one role gives to later ones, and that the project lacks
	setBy       map[string][]*draft
	texts       map[string][]string // the words of the templates that were read, by path
	folders     map[string]bool     // the paths that tasks declare as directories
	causes      map[string]bool     // the problems outside of the types that have made a decision
	readers     map[string][]*draft // of each name, by the tasks that are converted so far
	notified    map[string]bool     // the names under notify
	hidden      map[string]bool     // the variables that any task with no_log sets
	isBusy      map[string]bool     // whether a handler of a name has an entry; see isIdleHandler
	hasManifest bool                // it was there before the import
}

// draft is a type that is being made of a unit.
type draft struct {
	*playbook.Unit
	name   string
	isKept bool // an earlier import has written the type

	plays   []*draft // that use it
	uses    []use
	becomes bool // each use of it has become

	hidesDiff, hidesLog bool   // a use of it does
	isConditional       bool   // a use of it has a condition
	keptAs              string // the description of a type that is kept

	handed   *playbook.Context // the user and the environment that its first use hands to its tasks
	isVaried bool              // another use hands it other ones

	vars     []playbook.Pair
	varsFrom []*yaml.Node
	beaten   map[string]*playbook.Unit // the variables in the vars_files of a play, with the role whose value wins in Ansible
	steps    []*step
	handlers []*step

	names map[model.Ref]bool // of its entries
	reads map[string]bool    // see isRead; nil until it is needed
	local map[string]origin  // the variables that its tasks have registered or set so far
}

// use is a task that runs a role or a file.
type use struct {
	*playbook.Task
	in *draft
}

// step is the result of one task.
type step struct {
	task    *playbook.Task
	entries []*entry
	guards  []*entry // refuse the hosts that use a parameter which settle lacks
	remarks []string
	reads   []string // the names in it, and in their values
	late    []string // its conditions that read a fact
	runsAs  string   // its become_user, unless that is root
	needs   []*step  // whose results it reads

	question   string // why it is a decision; "" for none
	isFollower bool   // it is one only because of another decision
	isForeign  bool   // it is for a system that settle does not support, so nobody has to decide
	isBlamed   bool   // a later task is a decision because it reads the result of this one
	asDecision *entry // stands in place of the entries once there is a question
}

// entry is a resource, or another item under resources.
type entry struct {
	typ, name  string
	properties []playbook.Pair
	from, to   int  // its lines in the last text of its type
	prepares   bool // it only prepares the change of its task, so nothing waits for its own change
}

// Convert converts a site. An error is model.Problems.
func Convert(ctx context.Context, o Options) (*Project, error) {
	site, err := playbook.Read(o.Path, o.Hosts)
	if err != nil {
		return nil, err
	}
	p := &Project{
		Options: o, site: site, types: map[string]*model.Type{}, byUnit: map[*playbook.Unit]*draft{},
		withheld: map[string]origin{}, setBy: map[string][]*draft{}, texts: map[string][]string{}, folders: map[string]bool{}, causes: map[string]bool{},
		readers: map[string][]*draft{}, notified: map[string]bool{}, hidden: map[string]bool{},
	}
	for _, t := range typetable.ShippedTypes() {
		p.types[t.Name] = &t
	}
	for _, u := range site.Units {
		p.addDraft(u)
	}
	for _, play := range site.Plays {
		p.noteUses(play, p.byUnit[play], p.byUnit[play] == nil, map[*draft]bool{})
	}
	p.survey()
	for _, play := range site.Plays {
		p.convertUses(play)
	}
	p.remarkOnPlays()
	p.check(ctx)
	return p, nil
}

// noteUses notes the play of each unit that a list of tasks leads to, and whether it runs as root. play is nil for a role by itself.
func (p *Project) noteUses(u *playbook.Unit, play *draft, becomes bool, seen map[*draft]bool) {
	if d := p.byUnit[u]; d != nil {
		if seen[d] && (becomes || !d.becomes) {
			return
		}
		d.becomes = becomes && (d.becomes || d.plays == nil)
		seen[d], d.plays = true, append(d.plays, play)
	}
	for _, t := range u.Tasks {
		if t.Uses != nil {
			used := p.byUnit[t.Uses]
			used.noteHanded(t.Context)
			used.noteUse(t, cmp.Or(p.byUnit[u], &draft{}))
			own, isSet := playbook.ReadTruth(t.Become)
			p.noteUses(t.Uses, play, own || becomes && !isSet, seen)
		}
	}
}

// noteUse notes the keywords that hold for a draft if any of its uses has them, also through the draft above.
func (d *draft) noteUse(t *playbook.Task, above *draft) {
	if !slices.Contains(d.uses, use{t, above}) {
		d.uses = append(d.uses, use{t, above})
	}
	d.isConditional = d.isConditional || above.isConditional || len(t.When) > 0 || t.IsNever()
	d.hidesDiff = d.hidesDiff || above.hidesDiff || t.HidesDiff
	d.hidesLog = d.hidesLog || above.hidesLog || mayHold(t.NoLog)
}

// noteHanded notes the user and the environment of a use. The tasks of a role get them if all uses agree.
func (d *draft) noteHanded(c playbook.Context) {
	d.handed = cmp.Or(d.handed, &c)
	sameNode := func(a, b *yaml.Node) bool { return encode(clone(a)) == encode(clone(b)) }
	d.isVaried = d.isVaried || cmp.Or(c.BecomeUser, "root") != cmp.Or(d.handed.BecomeUser, "root") || !slices.EqualFunc(c.Environment, d.handed.Environment, sameNode)
}

// convertUses converts a unit, and each unit that it uses at its first use.
func (p *Project) convertUses(u *playbook.Unit) {
	d := p.byUnit[u]
	if d == nil { // the play around a role by itself
		for _, t := range u.Tasks {
			if t.Uses != nil {
				p.convertUses(t.Uses)
			}
		}
		return
	}
	if d.names != nil {
		return
	}
	d.names, d.local = map[model.Ref]bool{}, map[string]origin{}
	for _, t := range slices.Concat(u.Tasks, u.Handlers) {
		if t.IsNever() {
			t.When, t.Inherited = slices.Concat([]string{"false"}, t.When), t.Inherited+1
		}
		if d.handed != nil && !d.isVaried {
			t.Timeout = cmp.Or(t.Timeout, d.handed.Timeout)
			t.BecomeUser, t.Environment = cmp.Or(t.BecomeUser, d.handed.BecomeUser), slices.Concat(d.handed.Environment, t.Environment)
		}
	}
	p.readValues(d)
	assignments := p.planAssignments(d)
	for _, t := range u.Tasks {
		if t.Uses != nil {
			p.byUnit[t.Uses].handOn(t)
			p.convertUses(t.Uses)
		}
		d.steps = append(d.steps, p.convert(d, t, assignments, false))
	}
	for _, t := range u.Handlers {
		d.handlers = append(d.handlers, p.convert(d, t, nil, true))
	}
}

// handOn gives a role the user and the environment that the role above it has got.
func (d *draft) handOn(t *playbook.Task) {
	if d.names == nil && !d.isVaried {
		d.handed = &t.Context
	} else {
		d.noteHanded(t.Context)
	}
}

var notInTypeName = model.Pattern(`[^a-z0-9]+`)

// addDraft gives a unit a type with a name that is free and valid.
func (p *Project) addDraft(u *playbook.Unit) {
	name, kind := strings.TrimPrefix(strings.TrimPrefix(u.Name, "ansible-role-"), "ansible-"), "role"
	switch {
	case u.Play != nil:
		name, kind = "play "+strings.Join(u.Play.Hosts, " "), "play"
	case u.Parent != nil:
		name = p.byUnit[u.Parent].name + " " + name
	}
	name = strings.Trim(notInTypeName().ReplaceAllString(strings.ToLower(name), "_"), "_")
	if name = name[:min(len(name), 50)]; name == "" || name[0] <= '9' || p.types[name] != nil || slices.Contains(schema.TaskEntries, name) {
		name = strings.TrimSuffix(kind+"_"+name, "_")
	}
	d := &draft{Unit: u, name: name}
	for n := 2; !p.claimName(d); n++ {
		d.name = fmt.Sprintf("%s_%d", name, n)
	}
	p.drafts, p.byUnit[u] = append(p.drafts, d), d
}

// claimName reports whether a draft can have its name. It can if the folder is missing, or has an earlier import of the same role.
func (p *Project) claimName(d *draft) bool {
	if slices.ContainsFunc(p.drafts, func(other *draft) bool { return other.name == d.name }) {
		return false
	}
	if _, err := os.Lstat(p.folderOf(d)); err != nil {
		return true
	}
	existing := playbook.ReadValues(p.pathOf(d))
	d.keptAs = playbook.TextOf(parse.Lookup(existing, "description"))
	source, _, _ := strings.Cut(d.keptAs, "; ")
	d.isKept = d.Play == nil && playbook.TextOf(parse.Lookup(existing, "directory")) == relate(p.folderOf(d), d.Dir) && source == describeSource(d)
	return d.isKept
}

func (p *Project) folderOf(d *draft) string { return filepath.Join(p.site.Dir, "types", d.name) }

func (p *Project) pathOf(d *draft) string { return filepath.Join(p.folderOf(d), "type.yaml") }

// describe returns the description of a type. It names what the resources have got from the play, so that a later import sees it.
func describe(d *draft) string {
	text := describeSource(d)
	if d.handed == nil || d.isVaried {
		return text
	}
	if user := d.handed.BecomeUser; user != "" && user != "root" {
		text += "; as " + user
	}
	if len(d.handed.Environment) > 0 {
		text += "; with the environment of " + filepath.Base(cmp.Or(d.plays[0], d).Source)
	}
	return text
}

func describeSource(d *draft) string {
	switch {
	case d.Play != nil:
		return cmp.Or(d.Name, "the play for "+strings.Join(d.Play.Hosts, ", "))
	case d.Parent != nil:
		return "the tasks of " + filepath.Base(d.Source) + ", for one item of a loop"
	case d.Name != d.Role:
		return "the tasks of " + filepath.Base(d.Source) + " in the role " + d.Role
	}
	return "the role " + d.Role
}

// relate returns the way from a directory to a path.
func relate(dir, path string) string {
	from, _ := filepath.Abs(dir) // without the working directory, Rel fails too
	to, _ := filepath.Abs(path)
	if way, err := filepath.Rel(from, to); err == nil {
		return way
	}
	return path
}

// survey notes what the conversion of one task has to know of all others.
func (p *Project) survey() {
	for _, d := range p.drafts {
		for _, t := range slices.Concat(d.Tasks, d.Handlers) {
			for _, name := range t.Notify {
				p.notified[name] = true
			}
		}
		for _, t := range d.Tasks {
			becomes, _ := playbook.ReadTruth(t.Become)
			p.becomesRoot = p.becomesRoot || becomes && t.BecomeUser == ""
			p.becomesOther = p.becomesOther || t.BecomeUser != ""
			p.updatesIndex = p.updatesIndex || t.Argument("update_cache", "cache_valid_time") != nil
			name := strings.TrimSuffix(playbook.TextOf(t.Argument("path", "dest")), "/")
			if t.Module == "git" || t.Module == "unarchive" || t.Module == "file" && playbook.TextOf(t.Argument("state")) == "directory" {
				p.noteFolder(name)
			}
			p.noteFolder(name[:max(0, strings.LastIndexByte(name, '/'))])
			(&conversion{Project: p, Task: t, draft: d}).noteHidden()
			for _, name := range listDefined(t) {
				if !slices.Contains(p.setBy[name], d) {
					p.setBy[name] = append(p.setBy[name], d)
				}
			}
		}
	}
}

// noteFolder notes that a path is a directory. One with the item of a loop means something else in each task.
func (p *Project) noteFolder(path string) {
	if path != "" && !slices.Contains(listNamesInText(path), "item") {
		p.folders[path] = true
	}
}
