package eval

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// The key `dotenv` adds to the environment of its file, and of the files that this file includes. settle's own environment
// wins, and then the file that is read last. The manifest's list is read first, and then the list of each included file.

// dotenvFiles holds the variables under the key `dotenv` of all files. It is empty if no file has that key.
type dotenvFiles struct {
	read    func(path string) ([]byte, error) // nil in a load for another host
	secrets []string                          // the entries of the key `secrets`

	lists  []*dotenvList // one for each key, the outer list first
	main   *dotenvList   // nil if the manifest's own file lacks the key
	byFile map[dotenvOwner]*dotenvList

	count     int                 // how many files have been read
	used      map[string][]string // the values that expressions have got, by name
	hasFailed bool                // a file is invalid or unknown, so a variable that seems unset may be in it
}

// dotenvOwner is one inclusion of a file. With a nil scope, it also stands for the first inclusion.
type dotenvOwner struct {
	file  *parse.File
	scope *Scope
}

// dotenvList is the key `dotenv` of one inclusion of a file.
type dotenvList struct {
	source Source
	outer  *dotenvList  // of the nearest including file with the key; may be nil
	unread []*yaml.Node // the paths that have not been read yet
	varies bool         // a path here or in outer may depend on the values of an include

	paths  []model.Value // as evaluated
	values map[string]string
	// readAt has dotenvFiles.count at the first time that an expression read a variable.
	readAt map[string]int
	result *model.Dotenv // set when all paths have been read
}

// openDotenv finds the list that applies to each file. It reads the manifest's own paths up to the first path that may use
// a variable, because the hierarchy may need the environment, and has to be applied before a variable is evaluated.
func (e *Env) openDotenv(files []Source, read func(string) ([]byte, error), secrets []string) {
	if e.ccm || !slices.ContainsFunc(files, Source.HasDotenv) {
		return
	}
	d := &e.dotenv
	d.read, d.secrets, d.byFile = read, secrets, map[dotenvOwner]*dotenvList{}
	for _, s := range files {
		list := e.openDotenvList(&s)
		if _, isKnown := d.byFile[dotenvOwner{s.File, nil}]; !isKnown {
			d.byFile[dotenvOwner{s.File, nil}] = list
		}
	}
	d.main = d.byFile[dotenvOwner{files[len(files)-1].File, nil}]
	for d.main != nil && len(d.main.unread) > 0 && !mayUseVariable(d.main.unread[0]) {
		e.readNextDotenv(d.main)
	}
}

// HasDotenv reports whether the file has the key `dotenv`.
func (s Source) HasDotenv() bool { return parse.Lookup(s.Root, "dotenv") != nil }

func mayUseVariable(n *yaml.Node) bool {
	return expressions.AreIn(n) && strings.Contains(parse.Target(n).Value, "var")
}

// openDotenvList returns the list of a file, or else of the nearest file that includes it. s and the result may be nil. A
// file whose include is off adds nothing.
func (e *Env) openDotenvList(s *Source) *dotenvList {
	if s == nil {
		return nil
	}
	d, owner := &e.dotenv, dotenvOwner{s.File, s.Scope}
	list := e.openDotenvList(s.Includer)
	if s.IsOff {
		return list
	}
	if known := d.byFile[owner]; known != nil && known.source.Scope == s.Scope {
		return known
	}
	if n := parse.Lookup(s.Root, "dotenv"); n != nil {
		varies := s.Scope != nil && expressions.AreIn(n)
		list = &dotenvList{source: *s, outer: list, unread: []*yaml.Node{n}, varies: varies || list.mayVary()}
		if n.Kind == yaml.SequenceNode {
			list.unread = n.Content
		}
		d.lists = append(d.lists, list)
	}
	d.byFile[owner] = list
	return list
}

func (l *dotenvList) mayVary() bool { return l != nil && l.varies }

// finishDotenv reads the remaining files of all lists.
func (e *Env) finishDotenv() {
	for _, list := range e.dotenv.lists {
		for len(list.unread) > 0 {
			e.readNextDotenv(list)
		}
		list.result = e.describeDotenv(list)
	}
}

// readNextDotenv evaluates the first unread path of a list, and reads its files. An expression may give several paths.
func (e *Env) readNextDotenv(list *dotenvList) {
	s, n := list.source, list.unread[0]
	list.unread = list.unread[1:]
	f := Frame{File: s.File, Dir: s.Dir, Scope: s.Scope, Item: s.Scope.ItemIn(s.File), Subject: entry.Subject{Property: "dotenv"}}
	if e.dotenv.read == nil {
		e.refuse(f, n, "these files stay on this machine, so their values would not reach a host",
			"declare variables under vars, and give their values with --var-file or vars_from")
		list.unread = nil
		return
	}
	paths, found, ok := e.Read(f, schema.Find(schema.Keys, "dotenv"), n, n)
	e.RefuseOwnFacts(f, n, found)
	if !ok {
		e.dotenv.hasFailed = e.dotenv.hasFailed || e.locked || e.sink.Count() > 0
		return
	}
	for _, path := range paths.Each() {
		if path.Text != "" && !e.readDotenvFile(f, list, path) {
			e.dotenv.hasFailed = true
		}
	}
}

// readDotenvFile adds the variables of one file to a list. It returns false after reporting a problem.
func (e *Env) readDotenvFile(f Frame, list *dotenvList, path model.Value) bool {
	d := &e.dotenv
	list.paths = append(list.paths, path)
	defer func() { d.count++ }()
	shown := joinPath(filepath.Dir(f.File.Path), path.Text)
	data, err := d.read(joinPath(f.Dir, path.Text))
	if errors.Is(err, fs.ErrNotExist) {
		suggestion := suggestDotenvPath(path.Text)
		if suggestion != "" {
			e.sink.Refuse(f.Problem(path.Pos, "no file is called "+strconv.Quote(path.Text), suggestion))
		}
		return suggestion == ""
	}
	if err != nil {
		e.sink.Refuse(f.Problem(path.Pos, "read "+strconv.Quote(shown)+": "+err.Error(), ""))
		return false
	}
	if d.hasFailed { // a variable that the file uses may be in the invalid file
		return false
	}
	get := func(name string) (string, bool) {
		if text, isSet := e.environ.Get(name); isSet {
			return text, true
		}
		return list.get(name)
	}
	return parse.Dotenv(shown, data, get, func(v parse.DotenvVariable) { e.setDotenv(list, v) }, e.sink)
}

// suggestDotenvPath returns a correction if the path of a missing file is a mistake, and otherwise "". Such a file must not
// count as empty, because the commands would silently run without their values.
func suggestDotenvPath(path string) string {
	switch {
	case path == "true" || path == "false":
		return "write the path, as in dotenv: .env"
	case strings.HasPrefix(path, "~/"):
		return "write ${env.HOME} in place of ~"
	case strings.ContainsAny(filepath.Base(path), "*,"):
		return "write a list of paths, as in [.env, .env.local]"
	case strings.Contains(path, "{{") || strings.Contains(path, "$"):
		return "write a value as ${var.NAME} or ${env.NAME}"
	}
	return ""
}

func joinPath(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// warnOfSetting warns, also under --quiet, if a file has SETTLE_VAR_NAME for a variable whose default does not read it.
func (e *Env) warnOfSetting(v parse.DotenvVariable) {
	name, isSetting := strings.CutPrefix(v.Name, "SETTLE_VAR_")
	if !isSetting {
		return
	}
	declared := e.findSettable(name)
	if declared == nil || declared.fallback != nil && strings.Contains(declared.fallback.Value, "env."+v.Name) {
		return
	}
	problem := entry.Subject{Property: "dotenv"}.Problem(v.Pos,
		v.Name+" sets no variable here, because settle takes no settings from this file", "give "+name+" the default ${env."+v.Name+"}")
	problem.IsAlert = true
	e.sink.Warn(problem)
}

// setDotenv adds a variable to a list. It refuses to change a variable that has selected an earlier file, because the
// commands would get the name of one stage together with the settings of another.
func (e *Env) setDotenv(list *dotenvList, v parse.DotenvVariable) {
	subject := entry.Subject{Property: "dotenv"}
	at, isRead := list.readAt[v.Name]
	if previous, _ := list.get(v.Name); isRead && at < e.dotenv.count && previous != v.Value {
		e.sink.Refuse(subject.Problem(v.Pos, v.Name+" is set too late: an earlier path or the hierarchy has already used it",
			"list this file earlier under dotenv"))
	}
	e.warnOfSetting(v)
	if slices.Contains(e.dotenv.secrets, v.Name) {
		e.hidden.All = append(e.hidden.All, v.Value)
	}
	list.values = entry.Put(list.values, v.Name, v.Value)
}

// get returns a variable of l or of an outer list. l may be nil.
func (l *dotenvList) get(name string) (string, bool) {
	for ; l != nil; l = l.outer {
		if text, isSet := l.values[name]; isSet {
			return text, true
		}
	}
	return "", false
}

// describeDotenv returns the result of a list whose files have all been read.
func (e *Env) describeDotenv(list *dotenvList) *model.Dotenv {
	result, values := &model.Dotenv{}, map[string]string{}
	if list.outer != nil {
		result.Paths, values = slices.Clone(list.outer.result.Paths), splitPairs(list.outer.result.Environ)
	}
	for _, path := range list.paths {
		result.Paths = append(result.Paths, joinPath(list.source.Dir, path.Text))
	}
	maps.Copy(values, list.values)
	own := splitPairs(e.environ.List)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		text, isOwn := own[name]
		if !isOwn {
			text = values[name]
		}
		result.Environ = append(result.Environ, name+"="+text)
	}
	return result
}

func splitPairs(environ []string) map[string]string {
	values := make(map[string]string, len(environ))
	for _, pair := range slices.Backward(environ) { // as for a process, the first pair with a name counts
		name, text, _ := strings.Cut(pair, "=")
		values[name] = text
	}
	return values
}

// find returns the list that applies to an expression or a command, or nil. A role has the list of the file that uses it,
// and a file of overrides has the manifest's list.
func (d *dotenvFiles) find(f Frame) *dotenvList {
	if d.lists == nil {
		return nil
	}
	for f.Scope.IsClosed() && f.Scope.caller != nil {
		f = *f.Scope.caller
	}
	file := cmp.Or(f.templateUser, f.File)
	for s := f.Scope; s != nil; s = s.outer {
		if list, isKnown := d.byFile[dotenvOwner{file, s}]; isKnown {
			return list
		}
	}
	if list, isKnown := d.byFile[dotenvOwner{file, nil}]; isKnown {
		return list
	}
	return d.main
}

// getEnv returns the environment variable that an expression reads.
func (e *Env) getEnv(f Frame, name string) (string, bool) {
	text, isSet := e.findEnv(f, name)
	e.rateEnviron(name, text)
	return text, isSet
}

func (e *Env) findEnv(f Frame, name string) (string, bool) {
	text, isSet := e.environ.Get(name)
	list := e.dotenv.find(f)
	if isSet || list == nil {
		return text, isSet
	}
	if _, isRead := list.readAt[name]; !isRead && list.result == nil {
		list.readAt = entry.Put(list.readAt, name, e.dotenv.count)
	}
	text, isSet = list.get(name)
	if used := e.dotenv.used[name]; text != "" && !slices.Contains(used, text) {
		e.dotenv.used = entry.Put(e.dotenv.used, name, append(used, text))
	}
	return text, isSet
}

// cacheKey returns the key under which the value of a condition or an expression is cached.
func (e *Env) cacheKey(f Frame, text string) string {
	if list := e.dotenv.find(f); list != nil {
		text += "\x00" + strconv.Itoa(slices.Index(e.dotenv.lists, list)) + " " + strconv.Itoa(e.dotenv.count)
	}
	return f.Scope.key(text)
}

// joinValues returns the different values of a variable in all files of the manifest, as one string.
func (d *dotenvFiles) joinValues(name string) string {
	var values []string
	for _, list := range d.lists {
		if text, isSet := list.get(name); isSet && !slices.Contains(values, text) {
			values = append(values, text)
		}
	}
	return strings.Join(values, "\x00")
}

// FindDotenv returns what the key `dotenv` adds to the environment of the commands in a file, or nil.
func (e *Env) FindDotenv(file *parse.File, s *Scope) *model.Dotenv {
	if list := e.dotenv.find(Frame{File: file, Scope: s}); list != nil {
		return list.result
	}
	return nil
}

// ListDotenv returns the variables under the key `dotenv` of all files, as NAME=VALUE. A name may have several values.
func (e *Env) ListDotenv() (environ []string) {
	for _, list := range e.dotenv.lists {
		environ = append(environ, list.result.ListEnviron()...)
	}
	return slices.Compact(slices.Sorted(slices.Values(environ)))
}

// ListDotenvPaths returns the evaluated paths under `dotenv` in the manifest's own file.
func (e *Env) ListDotenvPaths() []model.Value {
	if e.dotenv.main == nil {
		return nil
	}
	return e.dotenv.main.paths
}
