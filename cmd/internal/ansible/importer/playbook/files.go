package playbook

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// parseFile parses a YAML file as Ansible does. For a vault-encrypted file, f.Root is nil.
func parseFile(path string) (f *parse.File, isVault bool, problems model.Problems, err error) {
	data, err := bounded.ReadFile(path, bounded.Text)
	if err != nil || outside.IsVault(data) {
		return &parse.File{Path: path}, err == nil, nil, model.WithoutPath(err)
	}
	sink := entry.NewSink(path)
	f = parse.Parse(path, []byte(strings.ReplaceAll(string(data), "\r\n", "\n")), sink) // yaml.v3 misplaces comments after a CR
	if f.IsAnsible = true; f.Root != nil {
		if _, isSafe := f.Check(parse.Counts{}, sink); !isSafe {
			f.Root = nil
		}
	}
	return f, false, sink.Problems(), nil
}

// open parses and caches a file. On failure it reports an error and returns nil. at and kind are used in the message.
func (r *reader) open(path string, at model.Pos, kind string) *parse.File {
	if f, isKnown := r.files[path]; isKnown {
		return f
	}
	f, isVault, problems, err := parseFile(path)
	switch {
	case err != nil:
		r.refuse(at, fmt.Sprintf("read the %s %s: %v", kind, path, err), "")
		return nil
	case isVault:
		r.refuse(at, fmt.Sprintf("the %s %s is encrypted, and its import would show it in clear text", kind, path), "move its secrets into a vault of variables, and decrypt the file")
		f = nil
	case len(problems) > 0:
		r.problems, f = append(r.problems, problems...), nil
	}
	r.files[path] = f
	return f
}

// enter is like open, but also detects include cycles. Call leave after reading the file.
func (r *reader) enter(path string, at model.Pos, kind string) (f *parse.File, leave func()) {
	if first := slices.Index(r.reading, path); first >= 0 {
		r.refuse(at, "these files include each other: "+strings.Join(r.reading[first:], ", ")+", "+path, "take one of the includes out")
		return nil, nil
	}
	if f = r.open(path, at, kind); f == nil {
		return nil, nil
	}
	r.reading = append(r.reading, path)
	return f, func() { r.reading = r.reading[:len(r.reading)-1] }
}

// listMaps returns the mappings in a list of plays or tasks. list may be nil or null.
func (r *reader) listMaps(f *parse.File, list *yaml.Node, kind string) (maps []*yaml.Node) {
	if list == nil || parse.IsNull(list) {
		return nil
	}
	if list.Kind != yaml.SequenceNode {
		r.refuse(f.Pos(list), fmt.Sprintf("want a list of %ss, got %s", kind, parse.Describe(list)), "begin each "+kind+" with a dash")
		return nil
	}
	for _, n := range list.Content {
		if n = parse.Target(n); n.Kind == yaml.MappingNode {
			maps = append(maps, n)
		} else {
			r.refuse(f.Pos(n), fmt.Sprintf("want a %s, got %s", kind, parse.Describe(n)), "write it as a map of keywords")
		}
	}
	return maps
}

// findMain returns the path of a role file such as tasks/main.yml, or "".
func findMain(role, dir, name string) string {
	base := filepath.Join(role, dir, name)
	return findFirst(base+".yml", base+".yaml", base+".json", base)
}

// ListFiles returns path if it is a file, or else the variable files below it.
func ListFiles(path string) (files []string) {
	_ = filepath.WalkDir(path+string(filepath.Separator), func(name string, d fs.DirEntry, _ error) error { // the directory may be missing
		if d != nil && d.Name()[0] != '.' && isFile(name) && slices.Contains([]string{"", ".yml", ".yaml", ".json"}, filepath.Ext(name)) {
			files = append(files, name)
		}
		return nil
	})
	if isFile(path) {
		return []string{path}
	}
	return files
}

// ListMainValues returns the files of a role's defaults/main or vars/main, which may be a directory.
func ListMainValues(role, dir string) []string {
	if main := findMain(role, dir, "main"); main != "" {
		return []string{main}
	}
	return ListFiles(filepath.Join(role, dir, "main"))
}

// ListValueDirs returns the directories that may contain group_vars and host_vars, lowest precedence first.
func (s *Site) ListValueDirs() (dirs []string) {
	for _, source := range s.ListInventories() {
		if !IsDir(source) {
			source = filepath.Dir(source)
		}
		dirs = append(dirs, source)
	}
	return slices.Compact(append(dirs, s.Dir))
}

// ListInventories returns the inventories from --hosts, or else from ansible.cfg, or else the first with a conventional
// name such as "hosts".
func (s *Site) ListInventories() []string {
	var named []string
	for _, path := range s.Hosts {
		if ansiblecfg.IsConfig(path) {
			named = append(named, s.Config.Inventory...)
		} else {
			named = append(named, path)
		}
	}
	if named != nil {
		return named
	}
	if len(s.Config.Inventory) > 0 {
		return s.Config.Inventory
	}
	for _, dir := range []string{s.Dir, "."} {
		for name := range strings.FieldsSeq("inventory inventory.ini inventory.yml inventory.yaml hosts hosts.ini hosts.yml hosts.yaml") {
			if path := filepath.Join(dir, name); isFile(path) || name == "inventory" && IsDir(path) {
				return []string{path}
			}
		}
	}
	return nil
}

func (r *reader) readInventoryValues() {
	for _, dir := range r.ListValueDirs() {
		r.readValues(filepath.Join(dir, "group_vars"), "")
		r.readValues(filepath.Join(dir, "host_vars"), "")
	}
	isTrue := func(text string) bool { truth, _ := ReadTruth(text); return truth || ansiblecfg.IsTemplate(text) }
	r.LoginBecomes = isTrue(r.Config.Login["ansible_become"].Text) || slices.ContainsFunc(r.Values["ansible_become"], func(v Value) bool { return isTrue(TextOf(v.Node)) })
	for _, source := range r.ListInventories() {
		for _, path := range append(ListFiles(source), filepath.Join(source, "hosts.ini")) {
			text, err := bounded.ReadFile(path, bounded.Text)
			r.refuseLarge(path, err)
			r.LoginBecomes = r.LoginBecomes || becomesInInventory().Match(text)
		}
	}
}

var becomesInInventory = model.Pattern(`(?mi)^[^#;]*\bansible_become\s*[=:]\s*["']?(true|yes|1)`)

// readValues records the variables in the files at path, which may be "". Syntax errors are reported later, when settle
// loads the files.
func (r *reader) readValues(path, role string) {
	if path == "" {
		return
	}
	for _, file := range ListFiles(path) {
		f, _, _, err := parseFile(file)
		r.refuseLarge(file, err)
		r.noteValues(f.Root, role, rankFile(file, role))
	}
}

var (
	ofInventory = model.Pattern(`(^|/)(group|host)_vars/`)
	ofAllHosts  = model.Pattern(`(^|/)group_vars/all($|[./])`)
)

// rankFile returns the precedence of the variables in a file. role may be "".
func rankFile(path, role string) Rank {
	switch {
	case role == "" && ofInventory().MatchString(path) && !ofAllHosts().MatchString(path):
		return Default
	case role == "":
		return Given
	case strings.HasPrefix(path, filepath.Join(role, "defaults")):
		return Default
	case slices.Contains(ListMainValues(role, "vars"), path):
		return OfRole
	}
	return Included
}

// refuseLarge reports err if the file is too large to read, since the import would miss its variables. Other errors are
// left to plan and apply.
func (r *reader) refuseLarge(path string, err error) {
	if bounded.IsTooLarge(err) {
		r.refuse(model.Pos{File: path}, model.WithoutPath(err).Error(), "")
	}
}

// ReadValues returns the root node of a variable file, or nil if it cannot be read.
func ReadValues(path string) *yaml.Node {
	f, _, _, _ := parseFile(path)
	return f.Root
}

func (r *reader) noteValues(vars *yaml.Node, role string, rank Rank) {
	for _, p := range Pairs(vars) {
		r.Values[p.Key] = append(r.Values[p.Key], Value{p.Value, role, rank})
	}
}
