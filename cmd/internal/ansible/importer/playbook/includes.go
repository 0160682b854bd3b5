package playbook

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/model"
)

// inserted matches a Jinja {{ … }} expression.
var inserted = model.Pattern(`(?s)\{\{\s*(.*?)\s*\}\}`)

// includeTasks expands an `include_tasks`, `import_tasks` or `include` task.
func (r *reader) includeTasks(u *Unit, t *Task) []*Task {
	name := cmp.Or(TextOf(t.Argument("file", "_raw_params")), t.Free)
	if t.Doubt != "" || t.isHandler && t.Loop().Key != "" {
		t.Doubt = cmp.Or(t.Doubt, "a handler cannot include a file in a loop: write its commands as handlers")
		return []*Task{t}
	}
	t.Vars = slices.Concat(t.Vars, slices.DeleteFunc(slices.Clone(t.Arguments), func(p Pair) bool { return p.Key == "file" || p.Key == "apply" }))
	if apply := t.Argument("apply"); apply != nil {
		t.Context = t.extend(apply)
	}
	if t.isHandler && t.Name != "" && t.Module != "import_tasks" {
		t.Listen = append(slices.Clip(t.Listen), t.Name)
	}
	name = strings.NewReplacer("{{ role_path }}", "..", "{{role_path}}", "..").Replace(name)
	if rest, ok := strings.CutPrefix(name, "{{ playbook_dir }}/"); ok {
		name, _ = filepath.Abs(filepath.Join(r.Dir, rest)) // on error, the file is reported as missing
	}
	if ansiblecfg.IsTemplate(name) {
		return r.includeChoice(u, t, name)
	}
	var places []string
	for _, dir := range slices.Concat(listOwnDirs(u, t), r.listOuterDirs(u, t)) {
		places = append(places, filepath.Join(dir, name))
	}
	path := cmp.Or(findFirst(places...), shorten(findFirst(name)), places[0])
	if t.mayBeSkipped() && (!isFile(path) || slices.Contains(r.reading, path)) {
		t.Doubt = "its file is missing, or includes itself: write the resources that are meant, with tries for a repetition"
		return []*Task{t}
	}
	return r.includeFile(u, t, path, t.Context)
}

// mayBeSkipped reports whether t is a conditional dynamic include, whose target Ansible may never open.
func (t *Task) mayBeSkipped() bool {
	return strings.HasPrefix(t.Module, "include_") && len(t.When) > 0
}

// shorten makes an absolute path relative to the working directory.
func shorten(path string) string {
	here, _ := filepath.Abs(".") // on error, path is returned unchanged
	if inside, err := filepath.Rel(here, path); err == nil {
		return inside
	}
	return path
}

// listOwnDirs returns the directories in which an include looks first.
func listOwnDirs(u *Unit, t *Task) []string {
	return []string{filepath.Dir(t.Pos.File), filepath.Join(u.Dir, "tasks")}
}

// listOuterDirs returns the rest of an include's search path, in Ansible's order. A role also finds the files in tasks/ of
// the working directory and of the play's directory. A role's handler looks in handlers/ instead.
func (r *reader) listOuterDirs(u *Unit, t *Task) []string {
	if u.Role == "" {
		return []string{u.Dir, r.Dir}
	}
	subdir := "tasks"
	if t.isHandler {
		subdir = "handlers"
	}
	return []string{subdir, u.Dir, filepath.Join(r.playDir, subdir), filepath.Clean(r.playDir), r.Dir}
}

// includeFile returns the tasks in path. If the include has a loop, it creates a Unit instead and returns one task that
// uses it.
func (r *reader) includeFile(u *Unit, t *Task, path string, c Context) []*Task {
	f, leave := r.enter(path, t.Pos, "file of tasks")
	if f == nil {
		return nil
	}
	defer leave()
	if t.Loop().Key == "" {
		return addHeading(r.readTasks(u, f, f.Root, c), append(ListComments(t.Node), path)...)
	}
	key := u.Source + "\x00" + path
	if r.roles[key] == nil {
		part := &Unit{Name: strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)), Source: path, Dir: u.Dir, Role: u.Role, Parent: u}
		r.roles[key], r.Units = part, append(r.Units, part)
		part.Tasks = r.readTasks(part, f, f.Root, Context{Become: c.Become, BecomeUser: c.BecomeUser, Environment: c.Environment})
	}
	use := *t
	use.Uses, use.Context = r.roles[key], c
	use.BecomeUser, use.Environment = "", nil // already passed to the file's tasks
	return []*Task{&use}
}

// includeChoice expands an include with a templated file name. It returns the tasks of every matching file, each
// conditional on that file being selected.
func (r *reader) includeChoice(u *Unit, t *Task, name string) (tasks []*Task) {
	fixed := inserted().Split(name, -1)
	if len(fixed) != 2 || strings.Contains(name, "{%") || fixed[0]+fixed[1] == "" || t.Loop().Key != "" {
		t.Doubt = "the name of its file is computed: import each file that it may stand for"
		return []*Task{t}
	}
	chooser := inserted().FindStringSubmatch(name)[1]
	var choices []string
	own := listOwnDirs(u, t)
	for at, dir := range slices.Concat(own, r.listOuterDirs(u, t)) {
		// The outer directories also hold playbooks and the files of other roles, which a pattern must not pull in needlessly.
		isForTasks := slices.Contains([]string{"tasks", "handlers"}, filepath.Base(dir))
		if at >= len(own) && (choices != nil || !isForTasks) {
			continue
		}
		before := filepath.Join(dir, fixed[0]+"*")
		pattern := regexp.MustCompile("^" + regexp.QuoteMeta(strings.TrimSuffix(before, "*")) + "(.+)" + regexp.QuoteMeta(fixed[1]) + "$")
		files, _ := filepath.Glob(before + fixed[1])
		for _, path := range files {
			m := pattern.FindStringSubmatch(path)
			if m == nil || slices.Contains(r.reading, path) || slices.Contains(choices, "'"+m[1]+"'") || !mayBeResult(chooser, m[1]) {
				continue
			}
			c := t.Context
			c.When, choices = append(slices.Clip(c.When), fmt.Sprintf("%s == '%s'", asString(chooser), m[1])), append(choices, "'"+m[1]+"'")
			tasks = append(tasks, r.includeFile(u, t, path, c)...)
		}
	}
	message := &yaml.Node{Kind: yaml.ScalarNode, Value: "there is no file " + name}
	other := &Task{Pos: t.Pos, Name: "no tasks for this host", Module: "fail", Arguments: []Pair{{"msg", message}}, Vars: t.Vars}
	other.When = append(slices.Clip(t.When), fmt.Sprintf("%s not in [%s]", asString(chooser), strings.Join(choices, ", ")))
	return append([]*Task{other}, tasks...)
}

var (
	systemFact = model.Pattern(`^ansible_(facts\W+)?(os_family|distribution|pkg_mgr|service_mgr|system)\W*(\|\s*lower)?$`)
	systemName = model.Pattern(`(?i)^(debian|ubuntu|redhat|centos|fedora|rocky|almalinux|amazon|oraclelinux|(open)?suse.*|sles|archlinux|alpine|gentoo|` +
		`(free|open|net)bsd|darwin|macosx|solaris|windows|linux|apt|yum|dnf5?|zypper|pacman|apk|systemd|upstart|sysvinit|openrc)$`)
)

// mayBeResult reports whether the expression chooser may evaluate to result. For example, ansible_os_family is never
// "main".
func mayBeResult(chooser, result string) bool {
	return !systemFact().MatchString(chooser) || systemName().MatchString(result)
}

// asString wraps a Jinja expression so that it yields a string.
func asString(expression string) string {
	if systemFact().MatchString(expression) {
		return expression
	}
	return "(" + expression + ") | string"
}
