// Package templates renders the Jinja templates of a manifest. It gives them its values,
// facts and files, and reports their mistakes as its problems.
package templates

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/inventory"
	"github.com/settle-cm/settle/manifests/internal/jinja"
	"github.com/settle-cm/settle/manifests/internal/jinja/ansiblefacts"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/manifests/internal/jinja/secrets"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// Set holds what the templates of one manifest share. It is ready for use once it has Rules.
type Set struct {
	Machine ansiblefacts.Machine
	Words   Words
	files   map[string]*jinja.File // by absolute path
	opened  map[string]*jinja.File // see parseFound
	found   map[search]string      // the paths of included templates
	results map[usage]*result

	Rules           *py.Rules              // of the key ansible
	Managed         func() outside.Managed // may be nil
	hasNotedManaged bool
	hasNotedLimit   bool
	differing       map[*jinja.File]bool // the templates that have their note on 2.19

	encrypted  map[string]bool // by the path in messages
	AskedNames map[string]bool // by the lookup vars

	LacksValues bool // an undefined value may be one that the load was not given

	Chain []string // the variables that are being evaluated, the outermost first

	HostVars model.Pos // the first template that names hostvars for another host; zero for none
}

// Values gives a template the values of the manifest. A method that returns false has
// reported why, or knows that the value is unknown.
type Values interface {
	Lookup(name string) (v any, ok bool) // a variable, or self or each; nil for none, and it may be a *Deferred
	Variable(name string) (v any, ok bool)
	Undeclared(name string, isInValue bool) (v any, ok bool) // a value that only a role, or Jinja in a value, may read
	Use(d *Deferred, v any) (ok bool)                        // reports the result of a deferred value
	// Open returns the clear text of an encrypted value of a variable.
	Open(name string, f *parse.File, n *yaml.Node) (text string, mistake *model.Advice, ok bool)
	Facts() (all, given value.Map, ok bool)
	Inventory(isNeeded bool) *inventory.Inventory // nil for none; one that is needed has at least this machine
	NoteGroups()                                  // reports that the template reads the groups
	// Shares reports whether a name is that of a shared fact. The note is for a declared fact that is not shared.
	Shares(name string) (isShared bool, note *model.Advice)
	PeerFact(host, name string) (v any, mistake *model.Advice, ok bool)
	HasOwnFacts() bool
	OwnFact(name string) (v any, isOwn, ok bool) // a fact that the manifest declares
	Evaluate(n *yaml.Node) (v any, ok bool)      // a scalar with expressions
	HasExpression(text string) bool
	Declares(name string) bool
	// MayBeEncrypted reports whether Undeclared might find a name in a file that was not opened.
	MayBeEncrypted(name string, isInValue bool) bool
	Suggest(name string, more []string) string // for a name that is undefined
}

// Resource is a resource with a template.
type Resource struct {
	entry.Subject
	File *parse.File // that declares it
	Dir  string      // of that file; absolute
	Path model.Value // of the template
	With *yaml.Node  // nil for none

	Edition int
	Scope   any // comparable: variables have the same values for all resources with the same scope

	Values   Values
	Project  Project
	Secrets  func() []string
	ReadFile func(path string) ([]byte, error) // may be nil
	Sink     *entry.Sink
}

// Output is the result of a template.
type Output struct {
	Text      string
	OK        bool
	Missing   model.Problems // mistakes that do not count in a resource that is off
	Secrets   []string       // that the template has made of others
	Sensitive bool           // it has made one that is too short to be redacted
	IsOfVault bool           // the template is encrypted

	Difference *Difference // of a deferred value; nil for none
}

// Render renders the template of a resource.
func (s *Set) Render(res Resource) Output {
	r := s.start(res)
	r.login = showLogin
	out := r.run()
	if out.OK && r.hasReadLogin {
		return s.compareWithoutLogin(res, out)
	}
	return out
}

func (r *rendering) run() (out Output) {
	file, isVault, problems := r.readOwn()
	if r.readWith(); r.unknown || file == nil {
		return Output{Missing: problems}
	}
	context := jinja.Context{Lookup: r.lookup, Query: r.query, Open: r.open, Secrets: r.tracker, Budget: r.Sink.Budget}
	// A plan names all facts that the template waits for.
	context.IsUnknown = func() bool { return r.unknown && (r.readsPeers || r.Values.HasOwnFacts()) }
	text, failure := r.renderFile(file, context)
	r.notePaths(text)
	out = r.finish(failure)
	out.Text, out.IsOfVault = text, isVault
	return out
}

// finish returns the output of a rendering without its text. failure may be nil.
func (r *rendering) finish(failure *jinja.Error) Output {
	if failure != nil && failure.Undefined != "" && r.Values.MayBeEncrypted(failure.Undefined, false) {
		r.unknown = true
	}
	r.unknown = r.unknown || failure != nil && failure.IsMissing && r.set.LacksValues
	out := Output{OK: failure == nil && !r.unknown && r.mistakes == nil, Missing: r.mistakes, Secrets: r.tracker.Derived, Sensitive: r.tracker.Short}
	switch {
	case failure == nil:
	case !r.Sink.Spend(failure.Pos, budget.Steps, 0): // reports that the budget has run out there
	case failure.IsSyntax:
		r.Sink.Refuse(r.describe(failure, r.tracker.Short))
	case !r.unknown:
		out.Missing = append(out.Missing, r.describe(failure, r.tracker.Short))
	}
	return out
}

// rendering is one run of a template.
type rendering struct {
	Resource
	lookupState
	tracker  *secrets.Tracker
	set      *Set
	with     map[string]func() py.Value
	unknown  bool // a value could not be evaluated, so the output means nothing
	mistakes model.Problems

	login        loginRule
	hasReadLogin bool
	readsPeers   bool // it has read a fact through hostvars

	rendering   map[*Deferred]bool
	reads       map[string]bool // of the deferred value that is being rendered; nil in the template itself
	wasDeferred bool            // the last name that was looked up
}

var quotedText = model.Pattern(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'`)

func (r *rendering) describe(failure *jinja.Error, mayShowSecret bool) model.Problem {
	p := r.Problem(failure.Pos, failure.Message, failure.Suggestion)
	p.Variable = failure.Variable
	if name := failure.Undefined; name != "" && r.set.encrypted[failure.File] { // it may be a part of a password
		p.Message, p.Suggestion = "the name at this place of the encrypted template is undefined", "declare it under vars, or keep the text between {% raw %} and {% endraw %}"
	} else if name != "" {
		p.Suggestion = r.suggest(name)
	} else if mayShowSecret {
		p.Message = quotedText().ReplaceAllString(p.Message, value.Redacted)
	}
	return p
}

func (r *rendering) suggest(name string) string {
	switch name {
	case "item":
		return `write each.value, or add with: {item: "${each.value}"}`
	case "each":
		return "give the resource for_each"
	case "output":
		return `give the value under with, such as {socket: "${output.php.main.socket}"}`
	case "env":
		return `give the value under with, such as {home: "${env.HOME}"}`
	}
	if suggestion := r.Values.Suggest(name, slices.Sorted(maps.Keys(r.with))); suggestion != "" {
		return suggestion
	}
	return "declare it under vars, give it under with, or add | default(…)"
}

// Locate returns the absolute path of a file that a file of the manifest names, and its
// path for messages. dir is the directory of that file.
func Locate(by *parse.File, dir, path string) (abs, show string) {
	if filepath.IsAbs(path) {
		return filepath.Clean(path), path
	}
	return filepath.Join(dir, path), by.Show(path)
}

// Unread returns the problem about a template that cannot be read.
func Unread(s entry.Subject, path model.Value, err error, exists func(path string) bool) model.Problem {
	suggestion, below := "", filepath.Join("templates", path.Text)
	switch {
	case strings.HasPrefix(path.Text, "~"):
		suggestion = "write the whole path: nothing expands ~ here"
	case errors.Is(err, fs.ErrNotExist) && filepath.IsLocal(path.Text) && exists(below): // only a type looks there
		suggestion = entry.DidYouMean(below)
	case errors.Is(err, fs.ErrNotExist): // a resource may be meant to bring it
		suggestion = "a template is read before anything runs: keep it with the manifest"
	}
	return s.Problem(path.Pos, fmt.Sprintf("read %s: %v", parse.Quote(path.Text), err), suggestion)
}

// FindPlain returns the template at an absolute path if it has been read and is not encrypted, and else nil.
func (s *Set) FindPlain(abs string) *jinja.File { return s.files[abs] }

// read returns the template at a path. A file is read once.
func (r *rendering) read(path string) (*jinja.File, error) {
	abs, show := Locate(r.File, r.Dir, path)
	if file := r.set.files[abs]; file != nil {
		return file, nil
	}
	if r.ReadFile == nil {
		return nil, errors.New("a template is not possible here")
	}
	data, err := r.ReadFile(abs)
	if err != nil {
		return nil, err
	}
	if outside.IsVault(data) {
		return nil, errEncrypted
	}
	r.set.files = entry.Put(r.set.files, abs, r.parse(show, string(data), false))
	return r.set.files[abs], nil
}

// parse returns the template with a text, and reports what is doubtful in it. The template
// of a lookup gets only notes, because a lookup must not fail a manifest in which its resource is off.
func (r *rendering) parse(show, text string, isLookedUp bool) *jinja.File {
	warn := r.Sink.Warn
	if isLookedUp {
		warn = r.Sink.Note
	}
	if strings.HasPrefix(text, "\ufeff") {
		warn(r.Problem(model.Pos{File: show, Line: 1, Column: 1}, "the template begins with a byte order mark, which goes into the file", "save it as UTF-8 without BOM"))
	}
	if at := strings.Index("\n"+text, "\n<<<<<<< your edit"); at >= 0 && !isLookedUp { // of settle type update --merge
		r.Sink.Refuse(r.Problem(model.Pos{File: show, Line: 1 + strings.Count(text[:at], "\n"), Column: 1}, "a merge has left a conflict", "resolve it, and delete the lines with the markers"))
	}
	r.checkExpressions(show, text, isLookedUp)
	r.noteHostVars(show, text)
	return jinja.NewFile(show, text)
}
