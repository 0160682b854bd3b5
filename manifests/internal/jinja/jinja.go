// Package jinja renders Jinja templates as Ansible's template module does. The result is
// either Ansible's, byte for byte, or an error: an unsupported feature is refused. The
// package is pure. Values and other files come from the caller.
//
// The Go library gonja 2.9 cannot take its place, because it silently gives other results in ordinary templates: items()
// sorts, append in a loop is lost, and 2 ** 3 is 8.0.
//
// A new filter is a row in package filters, and a line in testdata/cases.txt. answer.py beside that file records the
// answer of ansible-core. Where versions of Ansible differ in a result, ask Rules.ChooseNative, and add a line to
// testdata/cases-2.19.txt. compare.go then gives the note.
package jinja

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/manifests/internal/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/manifests/internal/jinja/secrets"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/spelling"
)

// File is a template. It is parsed when it is first used.
type File struct {
	path, text string
	lastBreaks int // newlines at the end of the file
	units      map[unitKey]*unit
	names      int // see CountNames
}

// CountNames returns how many names the last rendering has asked for. The next one reserves room for as many.
func (f *File) CountNames() int { return f.names }

// unitKey says how a file is parsed: an included one has the settings of the first.
type unitKey struct {
	settings
	isFirst bool
}

// NewFile returns the template with this text. The path is for messages.
func NewFile(path, text string) *File {
	f := &File{path: path, lastBreaks: countLastBreaks(text), units: map[unitKey]*unit{}}
	f.text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	return f
}

func countLastBreaks(text string) int { return len(text) - len(strings.TrimRight(text, "\n")) }

// Context gives a template its values and files.
type Context struct {
	Lookup  func(name string) py.Value       // returns the value of a name, nil for none
	Open    func(name string) (*File, error) // returns a template to include or import
	Secrets *secrets.Tracker
	Budget  *budget.Budget // of the manifest; may be nil
	Rules   *py.Rules      // may be nil

	Query    func(function string, a py.Args) py.Value // answers lookup, query and q; may be nil
	byLookup bool                                      // see File.LookUp

	// IsUnknown reports that Lookup has lacked a value which is known later. The output means nothing then, and
	// rendering goes on after a failed {{ … }}, so that Lookup is asked for the other values too. It may be nil.
	IsUnknown func() bool

	steps *[]step // collects the steps of a replay; nil otherwise
}

// Error is a mistake in a template. Context.Lookup may panic with one, which ends the rendering.
type Error struct {
	model.Pos
	model.Advice
	IsSyntax  bool   // it does not depend on the values
	Undefined string // the variable that is missing, if that is the mistake
	IsMissing bool   // a variable, a key or an item is undefined, also in Ansible
	Variable  string // as in model.Problem

	isOfValue bool // it has arisen in a value that the template reads
}

// Render renders the template.
func (f *File) Render(c Context) (text string, failure *Error) {
	failure = f.run(c, false, func(r *run) {
		text = r.join(r.out)
		if r.out.isText() || !r.Rules.ChooseNative() {
			text += f.missingBreaks(r, text)
		}
	})
	return text, failure
}

// missingBreaks returns the newlines at the end of the template that its output lacks.
func (f *File) missingBreaks(r *run, text string) string {
	return strings.Repeat(r.newline, max(0, f.lastBreaks-countLastBreaks(text)))
}

// run runs the template, and then finish unless the template has failed.
func (f *File) run(c Context, isValue bool, finish func(*run)) (failure *Error) {
	if c.Rules == nil {
		c.Rules = &py.Rules{}
	}
	r := &run{Context: c, place: place{file: f}, out: &stream{}, values: make(map[string]py.Value, f.names), modules: map[*unit]py.Value{}}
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

// parse returns the parsed file. After a mistake, at is its place.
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

// readHeader returns the settings that the first line of a template asks for.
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

// readSetting returns a boolean or a string in quotes, nil for anything else.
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

// IsTemplate reports whether Ansible renders a string when it is the value of a variable.
func IsTemplate(text string) bool {
	return strings.Contains(text, "{") && (strings.Contains(text, "{{") || strings.Contains(text, "{%") || strings.Contains(text, "{#"))
}

// Evaluate renders the template as the value of a variable.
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

// readText returns the value of a variable in 2.14. That version makes a string of it, and then reads
// a string that looks like a list, a map or a boolean of Python as one. So {{ 1 + 1 }} is the string 2.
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

// Catch calls a function that renders values, and returns the *Error with which it panics.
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

// keepsString lists the filters whose result stays a string in the value of a variable.
var keepsString = []string{"string", "to_json", "to_nice_json", "to_yaml", "to_nice_yaml"}

// tagResult returns the result of a filter, with the tag that it needs in the value of a variable.
func (r *run) tagResult(filter string, v py.Value) py.Value {
	if s, ok := v.(py.Str); ok && r.isValue && slices.Contains(keepsString, filter) {
		return &py.Tagged{Str: s, Tag: py.Kept}
	}
	return v
}
