// Package lookups implements the Ansible lookups that read only the project: file, template, fileglob and vars. Packages
// templates and inventory call it, and supply the files and variables. A "term" is a lookup's argument, such as a file
// name. Errors are panics with *python.Error. Start at Lookups.Call.
package lookups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model/spelling"
)

// Lookups evaluates the lookup calls at one position in a manifest.
type Lookups struct {
	Search
	Rules *py.Rules // Render and Variable pass their ansible-core 2.19 results via Rules.Offer

	Open     func(f File) string                               // returns the file's content, decrypted if necessary
	Render   func(f File, vars *py.Dict, asData bool) py.Value // see jinja.File.LookUp
	Variable func(name string) py.Value                        // returns nil if the variable does not exist
	Note     func(message, suggestion string)
	Doubt    func(message, suggestion string) // like Note, for a result that may be empty by accident

	IsInExpression bool                     // called as jinja.lookup() in a settle expression; an empty result is an error
	HidesTerms     bool                     // omit file names from the missing-file note, as they may be secret
	Suggest        func(name string) string // returns advice for an undefined variable in an expression, or ""
}

type plugin struct {
	options []string
	// find returns the values for one lookup argument. It returns an error only for a missing file, which the `errors`
	// option may allow.
	find func(term string, options py.Params) ([]py.Value, *py.Error)
}

// Call evaluates a call to lookup(), query() or q().
func (l Lookups) Call(function string, a py.Args) py.Value {
	if len(a.List) == 0 {
		panic(py.Errorf("%s() lacks the kind of the lookup", function).Suggest("write " + function + "('file', PATH)"))
	}
	p := l.findPlugin(py.String(a.List[0]))
	options := py.Args{Named: a.Named}.Bind(append([]string{"wantlist", "errors"}, p.options...)...)
	wantsList := options.Bool(0) || function != "lookup"
	var all, natives []py.Value
	for _, term := range a.List[1:] {
		found, missing := p.find(readTerm(term), options[2:])
		if missing != nil {
			return l.allowMissing(missing, options.Str(1, "strict"), wantsList)
		}
		for _, v := range found {
			all, natives = append(all, v), append(natives, cmp.Or(l.Rules.TakeOffer(v), v))
		}
	}
	if len(all) == 0 && l.IsInExpression { // an empty loop would prune everything that it created earlier
		return l.allowMissing(py.Errorf("the lookup finds nothing").Suggest(`to allow that, add errors="ignore"`), options.Str(1, "strict"), true)
	}
	if slices.Equal(all, natives) {
		return join(all, wantsList)
	}
	return l.Rules.Offer(join(all, wantsList), join(natives, wantsList))
}

func (l Lookups) findPlugin(name string) plugin {
	short := strings.TrimPrefix(strings.TrimPrefix(name, "ansible.builtin."), "ansible.legacy.")
	switch short {
	case "file":
		return plugin{[]string{"lstrip", "rstrip"}, l.readFile}
	case "template":
		return plugin{[]string{"template_vars", "convert_data"}, l.renderTemplate}
	case "fileglob":
		return plugin{nil, l.listFiles}
	case "vars":
		return plugin{[]string{"default"}, l.readVariable}
	}
	panic(py.Errorf("the lookup %q is not supported", name).Suggest(l.suggestInstead(short)))
}

func (l Lookups) suggestInstead(name string) string {
	switch name {
	case "env":
		if l.IsInExpression {
			return "write env.NAME, as in ${env.HOME}"
		}
		return `give the value under with, such as {home: "${env.HOME}"}`
	case "pipe", "lines", "url", "dig", "community.general.dig":
		return "a lookup runs no program and uses no network: read a command of the machine with facts, or give the value with --var"
	case "password":
		return "keep a password with settle secret set --generate, or generate it on the machine with facts"
	}
	if meant := spelling.Suggest(name, []string{"file", "template", "fileglob", "vars"}); meant != "" {
		return fmt.Sprintf("did you mean %q?", meant)
	}
	return "settle has file, template, fileglob and vars: read the machine with facts, and secrets with vars_from"
}

// readTerm returns a lookup argument as a string. It rejects Jinja in the argument: Ansible would render it, but settle
// never evaluates data as code.
func readTerm(term py.Value) string {
	text := py.String(term)
	if jinja.IsTemplate(text) {
		panic(py.Errorf("Jinja inside the argument of a lookup is not supported").Suggest("join the parts with ~, as in 'keys/' ~ name ~ '.pub'"))
	}
	return text
}

func (l Lookups) allowMissing(missing *py.Error, errors string, wantsList bool) py.Value {
	if errors != "ignore" && errors != "warn" {
		panic(missing)
	}
	if errors == "warn" && l.HidesTerms {
		l.Note("the lookup finds no file", "")
	} else if errors == "warn" {
		l.Note(missing.Message, missing.Suggestion)
	}
	if wantsList {
		return py.NewList()
	}
	return py.None{}
}

// join combines a lookup's results into its return value. Several strings are joined with commas unless wantsList is set.
func join(all []py.Value, wantsList bool) py.Value {
	if wantsList {
		return py.NewList(all...)
	}
	if len(all) == 1 {
		return all[0]
	}
	if len(all) == 0 || slices.ContainsFunc(all, func(v py.Value) bool { return !py.Is[py.Str](py.Unmark(v)) }) {
		return py.NewList(all...)
	}
	texts := make([]string, len(all))
	for i, v := range all {
		texts[i] = py.String(v)
	}
	return py.Str(strings.Join(texts, ","))
}

func (l Lookups) readFile(term string, options py.Params) ([]py.Value, *py.Error) {
	f, missing := l.find("files", term)
	if missing != nil {
		return nil, missing
	}
	text := l.Open(f)
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		panic(py.Errorf("%q is not UTF-8 text", term).Suggest("save it as UTF-8, or copy it with source"))
	}
	if strings.HasPrefix(text, "\ufeff") {
		l.Note(fmt.Sprintf("%q begins with a byte order mark, which becomes a part of the value", term), "save it as UTF-8 without BOM")
	}
	if isOn(options.Or(0, py.Bool(false))) {
		text = strings.TrimLeftFunc(text, py.IsSpace)
	}
	if isOn(options.Or(1, py.Bool(true))) {
		text = strings.TrimRightFunc(text, py.IsSpace)
	}
	return []py.Value{py.Str(text)}, nil
}

// isOn returns a boolean option. It rejects strings, because Ansible treats 'no' as false here, unlike elsewhere in Jinja.
func isOn(option py.Value) bool { return bool(py.As[py.Bool](option)) }

func (l Lookups) renderTemplate(term string, options py.Params) ([]py.Value, *py.Error) {
	f, missing := l.find("templates", term)
	if missing != nil {
		return nil, missing
	}
	return []py.Value{l.Render(f, py.As[*py.Dict](options.Or(0, &py.Dict{})), isOn(options.Or(1, py.Bool(true))))}, nil
}

func (l Lookups) readVariable(name string, options py.Params) ([]py.Value, *py.Error) {
	v := py.Known(l.Variable(name))
	switch {
	case v == nil && options.Has(0):
		v = options[0]
	case v == nil:
		v = &py.Undefined{Name: py.Str(name)}
		if l.IsInExpression && l.Suggest(name) != "" { // the expression only gets null, so explain why
			l.Note("the lookup finds no variable of that name", l.Suggest(name))
		}
	case py.IsMissing(v) && options.Has(0) && !l.Rules.IsNative: // ansible-core 2.19 uses the default only if the variable does not exist
		v = l.Rules.Offer(options[0], cmp.Or(l.Rules.TakeOffer(v), v))
	}
	if py.IsMissing(v) && !l.Rules.ChooseNative() { // ansible-core 2.14 fails here, even if `| default` follows
		v = py.Defined(v)
	}
	return []py.Value{v}, nil
}
