package importer

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/model"
)

// This file converts `vars_files`, `include_vars` and role variable files to `vars_from`.

// readValues fills d.varsFrom, and for a play also d.vars.
func (p *Project) readValues(d *draft) {
	switch {
	case d.Play != nil:
		p.readValuesOfPlay(d)
	case d.Role != "":
		for _, path := range slices.Concat(playbook.ListMainValues(d.Dir, "defaults"), playbook.ListMainValues(d.Dir, "vars")) {
			d.addValues(str(relate(d.Dir, path)), false)
		}
	}
	if parent := p.byUnit[d.Parent]; parent != nil && parent.Play == nil { // inherit the variable files that the role has included so far
		d.varsFrom = slices.Clone(parent.varsFrom)
	}
}

func (d *draft) addValues(file *yaml.Node, isOptional bool) {
	pairs := []playbook.Pair{{Key: "file", Value: file}, {Key: "ansible", Value: word("true")}}
	if isOptional {
		pairs = append(pairs, playbook.Pair{Key: "optional", Value: word("true")})
	}
	d.varsFrom = append(d.varsFrom, mapOf(pairs, yaml.FlowStyle))
}

func (p *Project) readValuesOfPlay(d *draft) {
	inFiles, ofRoles := map[string]bool{}, listRoleVars(d.Unit)
	d.beaten = map[string]*playbook.Unit{}
	for _, name := range d.ListVarsFiles() {
		path := d.FindVarsFile(name)
		switch {
		case path != "":
			d.addValues(str(relate(d.Dir, path)), false)
		case ansiblecfg.IsTemplate(name) && isChosenByFacts(name):
			d.addValues(str(name), false)
		default:
			p.decideInPlay(d, "vars_files "+name, "the file "+name+" is missing, or a variable chooses it: name it under vars_from, or move its values into group_vars")
		}
		for _, pair := range playbook.Pairs(playbook.ReadValues(path)) {
			inFiles[pair.Key] = true
			if v, ok := ofRoles[pair.Key]; ok && !playbook.IsSame(v.node, pair.Value) {
				d.beaten[pair.Key] = v.role
			}
		}
	}
	for _, pair := range d.Play.Vars {
		switch {
		case inFiles[pair.Key]: // `vars_files` overrides the play's `vars`
		case ofRoles[pair.Key].role != nil: // a role's vars/main overrides the play's `vars`
		case hasForeignTag(pair.Value):
			p.decideInPlay(d, "vars "+pair.Key, "the value of "+pair.Key+" is encrypted or tagged: move it into a file under vars_from, or into group_vars")
		default:
			d.vars = append(d.vars, playbook.Pair{Key: pair.Key, Value: clone(pair.Value)})
		}
	}
}

// roleVar is a variable defined in a role's vars/main.
type roleVar struct {
	role *playbook.Unit
	node *yaml.Node
}

// listRoleVars returns the vars/main variables that roles expose to the whole play; `include_role` exposes none. In Ansible
// they override the play's variables. In settle they do so only inside their own role.
func listRoleVars(play *playbook.Unit) map[string]roleVar {
	roles := slices.Clone(play.Play.Roles)
	for _, t := range play.Tasks {
		if t.Module == "import_role" && t.Uses != nil {
			roles = append(roles, t.Uses)
		}
	}
	vars := map[string]roleVar{}
	for _, role := range roles {
		for _, path := range playbook.ListMainValues(role.Dir, "vars") {
			for _, pair := range playbook.Pairs(playbook.ReadValues(path)) {
				vars[pair.Key] = roleVar{role, pair.Value}
			}
		}
	}
	return vars
}

// checkBeaten marks the task for a manual decision if settle would read name from the play's `vars_files`, where Ansible
// uses a role's value.
func (c *conversion) checkBeaten(name string) {
	isOwn := func(v playbook.Value) bool { return c.isOwnValue(v) && v.Rank >= playbook.OfRole }
	for _, play := range c.draft.plays {
		if play == nil || play.beaten[name] == nil {
			continue
		}
		if !slices.ContainsFunc(c.site.Values[name], isOwn) && listBindings(c.Task, c.draft, play, name) == nil {
			c.decide("it reads " + name + ", and in Ansible the vars of the role " + play.beaten[name].Role + " win over the vars_files of the play: delete one of the two values")
		}
	}
}

// checkShared marks the task for a manual decision if it reads name from the `vars` of another item under `roles`. Before
// ansible-core 2.15, those are visible to the whole play.
func (c *conversion) checkShared(name string) {
	isOwn := func(v playbook.Value) bool { return c.isOwnValue(v) && v.Rank >= playbook.OfRole }
	if c.Ansible != "2.14" || slices.ContainsFunc(c.site.Values[name], isOwn) {
		return
	}
	for _, play := range c.draft.plays {
		giver, value := findShared(play, name)
		if giver == nil || isBound(use{c.Task, c.draft}, play, name, map[*draft]bool{}) {
			continue
		}
		usual := listWinners(c.listValues(c.draft, name))
		if len(usual) == 0 || slices.ContainsFunc(usual, func(v playbook.Value) bool { return !playbook.IsSame(v.Node, value) }) {
			c.decide("it reads " + name + ", and before ansible-core 2.15 the whole play sees the vars of the role " + giver.Name +
				" under roles: move the value to the vars of the play, or write it beside role if it is for that role alone, and import again")
		}
	}
}

// findShared returns the last item under the play's `roles` that sets name in `vars`, and the value. play may be nil.
func findShared(play *draft, name string) (*playbook.Task, *yaml.Node) {
	if play == nil {
		return nil, nil
	}
	for _, t := range slices.Backward(play.Tasks) {
		if t.Module != "role" {
			continue
		}
		if value := findPair(playbook.Pairs(findPair(playbook.Pairs(t.Node), "vars")), name); value != nil {
			return t, value
		}
	}
	return nil, nil
}

// isBound reports whether `vars`, a role parameter or a loop sets name on every include path from play to the task.
func isBound(at use, play *draft, name string, seen map[*draft]bool) bool {
	if isOfLoop(at.Task, name) || findPair(at.Vars, name) != nil || seen[at.in] {
		return true
	}
	seen[at.in] = true
	isOpen := func(u use) bool { return slices.Contains(u.in.plays, play) && !isBound(u, play, name, seen) }
	return at.in != play && !slices.ContainsFunc(at.in.uses, isOpen)
}

// decideInPlay adds a manual decision for a play keyword.
func (p *Project) decideInPlay(d *draft, name, question string) {
	d.steps = append(d.steps, p.convert(d, &playbook.Task{Pos: d.Play.Pos, Name: name, Module: "meta", Doubt: question}, nil, false))
}

var jinjaWords = strings.Fields("if else and or not in is defined version match search true false")

// isChosenByFacts reports whether all variables in path are Ansible facts.
func isChosenByFacts(path string) bool {
	return !slices.ContainsFunc(listNamesInText(path), func(name string) bool {
		return !strings.HasPrefix(name, "ansible_") && !slices.Contains(jinjaWords, name)
	})
}

// includeVars converts `include_vars` to an item of `vars_from`.
func includeVars(c *conversion) {
	files := c.listVarsFiles()
	paths, isOptional := files.paths, files.isOptional
	condition := conjoin(c.When)
	for _, name := range listNamesIn(c.draft.Dir, paths) {
		if slices.Contains(c.readers[name], c.draft) {
			c.decide("it changes " + name + " after a task has read it: a variable has one value for the whole run, so name the file under vars_from, or rename the variable")
		}
	}
	for i := 0; condition != "" && i < len(paths); i++ { // make the path name a missing file if the condition is false
		dir, name := filepath.Split(paths[i])
		code, ok := toExpression(str(name))
		if paths[i], isOptional = dir+"{{ "+code+" if "+condition+" else 'none' }}", true; !ok {
			paths = nil
		}
	}
	isRanked := func(path string) bool { return ansiblecfg.IsTemplate(path) || strings.Contains("/"+path, "/vars/") }
	switch {
	case len(paths) == 0, files.hasOutside, slices.ContainsFunc(paths, func(path string) bool { return !isChosenByFacts(path) || !isRanked(path) }):
		c.decide("only facts can choose a file of values, and it has to lie in vars: move its values into group_vars, or name one fixed file under vars_from")
	case !slices.ContainsFunc(c.draft.varsFrom, func(n *yaml.Node) bool { return slices.Equal(playbook.Texts(n.Content[1]), paths) }):
		c.draft.addValues(oneOrList(paths, yaml.FlowStyle), isOptional)
	}
}

// listNamesIn returns the variables defined in the files under dir that the possibly templated paths may match, except
// main.*.
func listNamesIn(dir string, paths []string) (names []string) {
	for _, path := range paths {
		files, _ := filepath.Glob(filepath.Join(dir, tag().ReplaceAllString(path, "*"))) // a malformed glob matches nothing
		for _, file := range slices.DeleteFunc(files, func(file string) bool { return strings.HasPrefix(filepath.Base(file), "main.") }) {
			for _, p := range playbook.Pairs(playbook.ReadValues(file)) {
				names = append(names, p.Key)
			}
		}
	}
	return names
}

var firstFound = model.Pattern(`^(?:lookup|query|q)\(\s*['"](?:ansible\.builtin\.)?first_found['"]\s*,\s*(\w+)\s*\)$`)

// varsFiles lists the candidate files of an `include_vars` task, which reads the first that exists.
type varsFiles struct {
	paths      []string
	isOptional bool
	hasOutside bool // a file is in the role's root or beside the playbook; its entry in paths is its name
}

// listVarsFiles returns the candidate files of an `include_vars` task, or none for an unsupported form.
func (c *conversion) listVarsFiles() (files varsFiles) {
	name := cmp.Or(playbook.TextOf(c.Argument("file")), c.Free)
	code, _ := wholeExpression(name)
	search := str(name)
	if loop := c.Loop(); loop.Key == "with_first_found" && code == c.loopVariable() {
		search = loop.Value
	} else if loop.Key != "" {
		return files
	} else if m := firstFound().FindStringSubmatch(code); m != nil {
		search = cmp.Or(findPair(c.Vars, m[1]), search)
	}
	names, dirs := playbook.Texts(search), []string{"vars"}
	if options := playbook.Pairs(search); len(options) > 0 {
		files.isOptional, _ = playbook.ReadTruth(playbook.TextOf(findPair(options, "skip")))
		if names = playbook.Texts(findPair(options, "files")); findPair(options, "paths") != nil {
			dirs = playbook.Texts(findPair(options, "paths"))
		}
	}
	for _, dir := range dirs {
		for _, name := range names {
			path := placeInRole(dir, name)
			if c.liesOutside(name, path) {
				path, files.hasOutside = filepath.Clean(name), true
			}
			files.paths = append(files.paths, path)
		}
	}
	return files
}

// liesOutside reports whether a variable file is missing at path in the role, but exists in the role's root or the
// playbook's directory.
func (c *conversion) liesOutside(name, path string) bool {
	exists := func(dir, path string) bool {
		_, err := os.Stat(filepath.Join(dir, path))
		return err == nil
	}
	if exists(c.draft.Dir, path) {
		return false
	}
	return exists(c.draft.Dir, name) || exists(c.site.Dir, name) || exists(c.site.Dir, path)
}

// placeInRole returns the path of a variable file relative to the role directory.
func placeInRole(dir, name string) string {
	path := strings.NewReplacer("{{ role_path }}/", "", "../vars", "vars").Replace(dir + "/" + name)
	if at := strings.LastIndex(path, "/vars/"); at >= 0 && strings.HasPrefix(path, "vars/") {
		path = path[at+1:]
	}
	return filepath.Clean(path)
}

func findPair(pairs []playbook.Pair, key string) *yaml.Node {
	for _, p := range slices.Backward(pairs) {
		if p.Key == key {
			return p.Value
		}
	}
	return nil
}

// listIncluded returns the variables that only `include_vars` can define: those in the role's vars directory without a
// value in defaults/main or vars/main.
func (c *conversion) listIncluded() (names []string) {
	always := map[string]bool{}
	for _, path := range slices.Concat(playbook.ListMainValues(c.draft.Dir, "defaults"), playbook.ListMainValues(c.draft.Dir, "vars")) {
		for _, p := range playbook.Pairs(playbook.ReadValues(path)) {
			always[p.Key] = true
		}
	}
	for _, path := range playbook.ListFiles(filepath.Join(c.draft.Dir, "vars")) {
		for _, p := range playbook.Pairs(playbook.ReadValues(path)) {
			if !always[p.Key] {
				names = append(names, p.Key)
			}
		}
	}
	return names
}
