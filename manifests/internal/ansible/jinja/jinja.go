// Package jinja renders Jinja templates as Ansible's template module does: the result matches Ansible's byte for byte, or
// is an error. The package does no I/O. Its main callers, packages templates and inventory, supply variables and files
// through a Context. Start at File.Render.
//
// Two versions of ansible-core are emulated: 2.14 ("former" in identifiers), and 2.19 or later ("native"), in which results
// keep their type. To report differences, compare.go records the inputs of a 2.14 rendering and replays them under 2.19.
//
// The Go library gonja 2.9 is no substitute, because it silently gives different results for ordinary templates: items()
// sorts, append in a loop is lost, and 2 ** 3 is 8.0.
//
// To add a filter, add it to package filters and add a case to testdata/cases.txt; testdata/answer.py records Ansible's
// result. If the versions differ, branch on Rules.ChooseNative and add a case to testdata/cases-2.19.txt.
package jinja

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/secrets"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/spelling"
)

// File is a template. It is parsed when it is first used.
type File struct {
	path, text string
	lastBreaks int // newlines at the end of the file
	units      map[unitKey]*unit
	names      int
}

// CountNames returns how many variables the last rendering looked up, as a capacity hint for the next rendering.
func (f *File) CountNames() int { return f.names }

// unitKey is the cache key of a parsed file. An included file inherits the settings of the top-level template.
type unitKey struct {
	settings
	isFirst bool
}

// NewFile returns a template with the given source text. path is used only in messages.
func NewFile(path, text string) *File {
	f := &File{path: path, lastBreaks: countLastBreaks(text), units: map[unitKey]*unit{}}
	f.text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	return f
}

func countLastBreaks(text string) int { return len(text) - len(strings.TrimRight(text, "\n")) }

// Context supplies the variables and files for a rendering.
type Context struct {
	Lookup  func(name string) py.Value       // returns a variable's value, or nil if undefined
	Open    func(name string) (*File, error) // returns a template to include or import
	Secrets *secrets.Tracker
	Budget  *budget.Budget // the manifest's work limit; may be nil
	Rules   *py.Rules      // selects the Ansible version; may be nil

	Query    func(function string, a py.Args) py.Value // implements lookup(), query() and q(); may be nil
	byLookup bool                                      // set by File.LookUp

	// IsUnknown reports whether Lookup was called for a value that is not available yet. If so, the output is meaningless,
	// and rendering continues past a failed {{ … }} so that the remaining variables are looked up too. It may be nil.
	IsUnknown func() bool

	steps *[]step // if not nil, collects the steps for comparison.locate
}

// Error is an error in a template. Context.Lookup may panic with an *Error to abort the rendering.
type Error struct {
	model.Pos
	model.Advice
	IsSyntax  bool   // parsing failed, so the error does not depend on variables
	Undefined string // name of the undefined variable, if that is the cause
	IsMissing bool   // a variable, key or item is undefined, and would be in Ansible too
	Variable  string // the variable whose own Jinja contains the error, if any

	isOfValue bool // the error arose while evaluating a variable that the template reads
}

// Render renders the template to text.
func (f *File) Render(c Context) (text string, failure *Error) {
	failure = f.run(c, false, func(r *run) {
		text = r.join(r.out)
		if r.out.isText() || !r.Rules.ChooseNative() {
			text += f.missingBreaks(r, text)
		}
	})
	return text, failure
}

// missingBreaks returns the template's trailing newlines that are missing from the output text.
func (f *File) missingBreaks(r *run, text string) string {
	return strings.Repeat(r.newline, max(0, f.lastBreaks-countLastBreaks(text)))
}

// run executes the template and, on success, calls finish.
func (f *File) run(c Context, isValue bool, finish func(*run)) (failure *Error) {
	if c.Rules == nil {
		c.Rules = &py.Rules{}
	}
	r := &run{Context: c, file: f, out: &stream{}, values: make(map[string]py.Value, f.names), modules: map[*unit]py.Value{}}
	var u *unit
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *Error:
			failure, p.isOfValue = p, true
		case *py.Error:
			failure = &Error{Pos: r.file.position(r.at), Advice: advise(p), IsSyntax: u == nil, IsMissing: p.Undefined != nil && !p.Undefined.Lacking}
			if missing := p.Undefined; missing != nil && missing.Of == nil && !missing.Lenient && missing.Hint == "" {
				failure.Undefined = py.Text(missing.Name)
			}
		default:
			panic(p)
		}
	}()
	r.settings = readHeader(f.text)
	r.isLookedUp = c.byLookup
	r.isValue = isValue
	u = f.parse(r.settings, true, &r.place)
	u.run(&scope{run: r, seesValues: true})
	f.names = len(r.values)
	finish(r)
	return nil
}

// parse parses the file and caches the result. If it panics with a syntax error, *at is the error's position.
func (f *File) parse(s settings, isFirst bool, at *place) *unit {
	if u := f.units[unitKey{s, isFirst}]; u != nil {
		return u
	}
	before := *at
	*at = place{file: f}
	for i, r := range f.text {
		if r == 0 || r == utf8.RuneError && !strings.HasPrefix(f.text[i:], "\uFFFD") {
			at.at = i
			panic(py.Errorf("the template is not UTF-8 text").Suggest("save it as UTF-8"))
		}
	}
	l := lexer{settings: s, place: at, text: f.text}
	if !s.keepLastBreak {
		l.text = strings.TrimSuffix(l.text, "\n")
	}
	if isFirst && strings.HasPrefix(f.text, header) {
		line, _, _ := strings.Cut(f.text, "\n")
		at.at = min(len(line)+1, len(l.text))
	}
	u := &unit{blocks: map[string]statement{}}
	p := parser{place: at, tokens: l.run(), names: map[string]bool{}, unit: u}
	u.body, _ = p.body(0)
	f.units[unitKey{s, isFirst}], *at = u, before
	return u
}

func (f *File) position(offset int) model.Pos {
	before := f.text[:offset]
	line := before[strings.LastIndexByte(before, '\n')+1:]
	return model.Pos{File: f.path, Line: 1 + strings.Count(before, "\n"), Column: 1 + utf8.RuneCountInString(line)}
}

const header = "#jinja2:"

// readHeader returns the default settings, overridden by the template's "#jinja2:" line if it has one.
func readHeader(text string) settings {
	s := defaultSettings()
	text, ok := strings.CutPrefix(text, header)
	if !ok {
		return s
	}
	flags := map[string]*bool{"trim_blocks": &s.trimBlocks, "lstrip_blocks": &s.lstripBlocks, "keep_trailing_newline": &s.keepLastBreak}
	marks := map[string]*string{
		"block_start_string": &s.block[0], "block_end_string": &s.block[1], "variable_start_string": &s.output[0], "variable_end_string": &s.output[1],
		"comment_start_string": &s.comment[0], "comment_end_string": &s.comment[1], "newline_sequence": &s.newline,
	}
	line, _, _ := strings.Cut(text, "\n")
	for pair := range strings.SplitSeq(line, ",") {
		key, written, _ := strings.Cut(pair, ":")
		key = strings.TrimSpace(key)
		switch v := readSetting(strings.TrimSpace(written)); {
		case flags[key] != nil && v != nil:
			*flags[key] = py.Truth(v) // so "False" in quotes is true, as in Ansible
		case marks[key] != nil && py.Is[py.Str](v) && py.Truth(v):
			*marks[key] = py.String(v)
		default:
			panic(py.Errorf("the setting %q is not supported", strings.TrimSpace(pair)).Suggest("write settings such as " + header + " lstrip_blocks: True, trim_blocks: False"))
		}
	}
	return s
}

// readSetting parses a boolean or a quoted string. It returns nil for anything else.
func readSetting(text string) py.Value {
	switch last := len(text) - 1; {
	case text == "True" || text == "true" || text == "1":
		return py.Bool(true)
	case text == "False" || text == "false" || text == "0":
		return py.Bool(false)
	case last > 0 && (text[0] == '"' || text[0] == '\'') && text[last] == text[0]:
		return py.Str(formats.Unescape(text[1:last]))
	}
	return nil
}

func advise(err *py.Error) model.Advice {
	u := err.Undefined
	switch {
	case u == nil:
		return model.Advice{Message: err.Message, Suggestion: err.Suggestion}
	case u.Lacking:
		return model.Advice{Message: u.Hint, Suggestion: "give it under with, or use a variable in its place"}
	case u.Hint != "":
		return model.Advice{Message: u.Hint}
	case u.Lenient:
		return model.Advice{Message: "an if without else has no value here", Suggestion: "add else"}
	case u.Of == nil:
		return model.Advice{Message: fmt.Sprintf("%q is undefined", u.Name)}
	}
	advice := model.Advice{Message: fmt.Sprintf("%s has no item %s", u.Of.Describe(), showKey(u.Name)), Suggestion: "test it with is defined, or add | default(…)"}
	if name, ok := u.Name.(py.Str); ok {
		advice.Message = fmt.Sprintf("%s has no %q", u.Of.Describe(), name)
		if d, ok := u.Of.(*py.Dict); ok {
			if meant := spelling.Suggest(string(name), py.Scalars(py.NewList(d.Keys...))); meant != "" {
				advice.Suggestion = fmt.Sprintf("did you mean %q?", meant)
			}
		}
	}
	return advice
}

func showKey(key py.Value) string {
	if py.Is[py.Int](key) {
		return py.Text(key)
	}
	return "for " + key.Describe()
}

// IsTemplate reports whether text contains Jinja delimiters, so that Ansible would render it as a variable's value.
func IsTemplate(text string) bool {
	return strings.Contains(text, "{") && (strings.Contains(text, "{{") || strings.Contains(text, "{%") || strings.Contains(text, "{#"))
}

// Evaluate renders the template as a variable's value. Unlike with Render, the result need not be a string.
func (f *File) Evaluate(c Context) (v py.Value, failure *Error) {
	failure = f.run(c, true, func(r *run) {
		native := r.native(r.out)
		switch text := native.(type) {
		case py.Str:
			native = text + py.Str(f.missingBreaks(r, string(text)))
		case py.Markup:
			native = text + py.Markup(f.missingBreaks(r, string(text)))
		}
		if r.Rules.IsNative {
			v = store(native)
		} else if v = f.readText(r); !py.Identical(v, native) {
			r.Rules.ChooseNative()
		}
	})
	return v, failure
}

// readText converts the output to a variable's value as ansible-core 2.14 does: output that looks like a Python list, dict
// or boolean is parsed, and the rest stays a string. So {{ 1 + 1 }} is the string "2".
func (f *File) readText(r *run) (v py.Value) {
	text := r.out.String()
	if r.writes == 1 && py.HasTag(r.last, py.Kept) && py.String(r.last) == text {
		v = r.last
	} else if v = formats.ReadLiteral(text); v != nil {
		return r.derive(v, py.Str(text), py.Args{List: r.Secrets.ListSpared(v, r.last, text)})
	}
	if breaks := f.missingBreaks(r, text); breaks != "" || v == nil {
		return py.Str(text + breaks)
	}
	return v
}

// Catch calls render and returns the *Error that it panics with, or nil.
func Catch(render func()) (failure *Error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *Error:
			failure = p
		default:
			panic(p)
		}
	}()
	render()
	return nil
}

// keepsString lists the filters whose result remains a string in a variable, even if it looks like a list or map.
var keepsString = []string{"string", "to_json", "to_nice_json", "to_yaml", "to_nice_yaml"}

// tagResult tags the result of a keepsString filter as py.Kept when a variable is being evaluated.
func (r *run) tagResult(filter string, v py.Value) py.Value {
	if s, ok := v.(py.Str); ok && r.isValue && slices.Contains(keepsString, filter) {
		return &py.Tagged{Str: s, Tag: py.Kept}
	}
	return v
}
