// Package templates renders a manifest's Jinja templates. It connects the Jinja engine to the manifest's variables, facts
// and files, and turns Jinja errors into validation errors. Package eval is the main caller. Start at Set.Render.
//
// A "deferred" value is a variable that contains Jinja and, as in Ansible, is rendered on use. "Native" refers to the
// result under ansible-core 2.19, as opposed to 2.14.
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
	"github.com/settle-cm/settle/manifests/internal/ansible/inventory"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/ansiblefacts"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/secrets"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// Set holds the state that all templates of one manifest share. Rules must be set before use.
type Set struct {
	Machine ansiblefacts.Machine
	files   map[string]*jinja.File // unencrypted templates, by absolute path
	opened  map[string]*jinja.File // decrypted and looked-up templates; see parseFound
	found   map[search]string      // cached paths of included templates
	results map[usage]*result

	conversions map[string][]*conversion // of large values, by the name of the variable

	Rules           *py.Rules              // selected by the manifest's `ansible` key
	Managed         func() outside.Managed // may be nil
	hasNotedManaged bool
	hasNotedLimit   bool
	differing       map[*jinja.File]bool // templates already reported as differing under ansible-core 2.19

	encrypted  map[string]bool // encrypted files, by the path shown in messages
	AskedNames map[string]bool // names requested through lookup('vars', …)

	LacksValues bool // inputs are incomplete, so an undefined variable is not an error

	Chain []string // the variables that are being evaluated, the outermost first

	HostVars model.Pos // first template that uses hostvars for another host, or zero
}

// Values gives a template access to the manifest's variables and facts. If a method returns ok == false, the error was
// already reported or the value is unknown.
type Values interface {
	Lookup(name string) (v any, ok bool) // a variable, `self` or `each`; v may be nil or a *Deferred
	Variable(name string) (v any, ok bool)
	Undeclared(name string, isInValue bool) (v any, ok bool) // a variable visible only to roles and to Jinja in values
	Use(d *Deferred, v any) (ok bool)                        // records the use of a rendered Deferred
	// Open decrypts an encrypted value of a variable.
	Open(name string, f *parse.File, n *yaml.Node) (text string, mistake *model.Advice, ok bool)
	Facts() (all, given value.Map, ok bool)
	Inventory(isNeeded bool) *inventory.Inventory // nil if there is none; isNeeded falls back to this host alone
	NoteGroups()                                  // records that the template reads the inventory groups
	// Shares reports whether the named fact is shared with other hosts. note is set if the fact is declared but not shared.
	Shares(name string) (isShared bool, note *model.Advice)
	PeerFact(host, name string) (v any, mistake *model.Advice, ok bool)
	HasOwnFacts() bool
	OwnFact(name string) (v any, isOwn, ok bool) // a fact that the manifest declares
	Evaluate(n *yaml.Node) (v any, ok bool)      // evaluates the ${…} expressions in a scalar
	HasExpression(text string) bool
	Declares(name string) bool
	// MayBeEncrypted reports whether an undeclared name might be defined in a file that could not be decrypted.
	MayBeEncrypted(name string, isInValue bool) bool
	Suggest(name string, more []string) string // returns a suggestion for an undefined name
}

// Resource describes the resource for which a template is rendered.
type Resource struct {
	entry.Subject
	File *parse.File // the file that declares the resource
	Dir  string      // absolute directory of File
	Path model.Value // path of the template
	With *yaml.Node  // the `with` property, or nil

	Scope any // cache key: resources with an equal Scope get the same variable values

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
	Missing   model.Problems // errors that are ignored if the resource is disabled
	Secrets   []string       // new secrets that the template derived from known secrets
	Sensitive bool           // the text may contain a secret that cannot be redacted
	IsOfVault bool           // the template is encrypted

	Difference *Difference // set if a Deferred differs under ansible-core 2.19
}

// Render renders the template of a resource.
func (s *Set) Render(res Resource) Output { return s.start(res).run() }

func (r *rendering) run() (out Output) {
	r.isFile = true
	file, isVault, problems := r.readOwn()
	if r.readWith(); r.unknown || file == nil {
		return Output{Missing: problems}
	}
	context := jinja.Context{Lookup: r.lookup, Query: r.query, Open: r.open, Secrets: r.tracker, Budget: r.Sink.Budget}
	// Keep rendering after an unknown fact, so that a plan can list all facts that the template needs.
	context.IsUnknown = func() bool { return r.unknown && (r.readsPeers || r.Values.HasOwnFacts()) }
	text, failure := r.renderFile(file, context)
	r.notePaths(text)
	out = r.finish(failure)
	out.Text, out.IsOfVault = text, isVault
	return out
}

// finish builds the Output, except for its Text. failure may be nil.
func (r *rendering) finish(failure *jinja.Error) Output {
	if failure != nil && failure.Undefined != "" && r.Values.MayBeEncrypted(failure.Undefined, false) {
		r.unknown = true
	}
	r.unknown = r.unknown || failure != nil && failure.IsMissing && r.set.LacksValues
	out := Output{OK: failure == nil && !r.unknown && r.mistakes == nil, Missing: r.mistakes, Secrets: r.tracker.Derived, Sensitive: r.tracker.Short}
	switch {
	case failure == nil:
	case !r.Sink.Spend(failure.Pos, budget.Steps, 0): // spending 0 reports an exhausted budget at this position
	case failure.IsSyntax:
		r.Sink.Refuse(r.describe(failure, r.tracker.Short))
	case !r.unknown:
		out.Missing = append(out.Missing, r.describe(failure, r.tracker.Short))
	}
	return out
}

// rendering is the state of a single template evaluation.
type rendering struct {
	Resource
	lookupState
	tracker  *secrets.Tracker
	set      *Set
	with     map[string]func() py.Value
	unknown  bool // a value could not be evaluated, so the output must be discarded
	mistakes model.Problems

	isFile     bool // the result is the text of a resource's template
	readsPeers bool // a fact was read through hostvars

	rendering   map[*Deferred]bool
	reads       map[string]bool // names read by the current Deferred; nil in the template itself
	wasDeferred bool            // the last name looked up was a Deferred
}

var quotedText = model.Pattern(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'`)

func (r *rendering) describe(failure *jinja.Error, mayShowSecret bool) model.Problem {
	p := r.Problem(failure.Pos, failure.Message, failure.Suggestion)
	p.Variable = failure.Variable
	if name := failure.Undefined; name != "" && r.set.encrypted[failure.File] { // do not quote the name, which may be part of a password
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

// Locate resolves a path that appears in the file by, whose directory is dir. It returns the absolute path and the path to
// show in messages.
func Locate(by *parse.File, dir, path string) (abs, show string) {
	if filepath.IsAbs(path) {
		return filepath.Clean(path), path
	}
	return filepath.Join(dir, path), by.Show(path)
}

// Unread returns the validation error for a template that cannot be read.
func Unread(s entry.Subject, path model.Value, err error, exists func(path string) bool) model.Problem {
	suggestion, below := "", filepath.Join("templates", path.Text)
	switch {
	case strings.HasPrefix(path.Text, "~"):
		suggestion = "write the whole path: nothing expands ~ here"
	case errors.Is(err, fs.ErrNotExist) && filepath.IsLocal(path.Text) && exists(below): // templates/ is searched automatically only for types
		suggestion = entry.DidYouMean(below)
	case errors.Is(err, fs.ErrNotExist): // the user may expect another resource to create the file
		suggestion = "a template is read before anything runs: keep it with the manifest"
	}
	return s.Problem(path.Pos, fmt.Sprintf("read %s: %v", parse.Quote(path.Text), err), suggestion)
}

// FindPlain returns the cached, unencrypted template at an absolute path, or nil.
func (s *Set) FindPlain(abs string) *jinja.File { return s.files[abs] }

// read reads, parses and caches the template at path.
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

// parse parses a template and reports suspicious content. If isLookedUp is set, it reports only notes, because a lookup in
// a disabled resource must not fail the manifest.
func (r *rendering) parse(show, text string, isLookedUp bool) *jinja.File {
	warn := r.Sink.Warn
	if isLookedUp {
		warn = r.Sink.Note
	}
	if strings.HasPrefix(text, "\ufeff") {
		warn(r.Problem(model.Pos{File: show, Line: 1, Column: 1}, "the template begins with a byte order mark, which goes into the file", "save it as UTF-8 without BOM"))
	}
	if at := strings.Index("\n"+text, "\n<<<<<<< your edit"); at >= 0 && !isLookedUp { // conflict marker from `settle type update --merge`
		r.Sink.Refuse(r.Problem(model.Pos{File: show, Line: 1 + strings.Count(text[:at], "\n"), Column: 1}, "a merge has left a conflict", "resolve it, and delete the lines with the markers"))
	}
	r.checkExpressions(show, text, isLookedUp)
	r.noteHostVars(show, text)
	return jinja.NewFile(show, text)
}
