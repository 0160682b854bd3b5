// Package shape turns a YAML node into a model.Value of the kind that a property
// asks for. Expressions have been replaced by their values before: a node that
// holds one is taken as it stands.
package shape

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// Reader reads the value of one property.
type Reader struct {
	File *parse.File
	entry.Subject
	Sink *entry.Sink
	Fills
	Uses []model.ValueUse // the expressions that nodes came from, for messages
	Room []model.Value    // memory that a list of texts may use again
}

// Fills says which nodes came from expressions. The zero value says none did.
type Fills struct {
	node *yaml.Node // the first node, and mostly the only one: it needs no map
	fill *Fill
	more map[*yaml.Node]*Fill
}

// Add notes the origin of a node.
func (s *Fills) Add(n *yaml.Node, fill *Fill) {
	if s.node == nil {
		s.node, s.fill = n, fill
		return
	}
	s.more = entry.Put(s.more, n, fill)
}

// Of returns the origin of a node, nil for one that came from no expression.
func (s Fills) Of(n *yaml.Node) *Fill {
	if n == s.node {
		return s.fill
	}
	return s.more[n]
}

// Fill is the origin of a node that an expression was replaced by.
type Fill struct {
	From         []string            // the expressions as they are written
	Raw          bool                // it is a single raw expression
	Number       bool                // it is a single expression whose value is a number
	IsRendered   bool                // Jinja has made it, so it counts as if it were written out
	Template     string              // the text with a placeholder byte for each value
	Placeholders *model.Placeholders // of a command; nil for other texts
}

// Refuse records a problem of the property.
func (r Reader) Refuse(pos model.Pos, message, suggestion string) {
	r.Sink.RefuseValue(r.Problem(pos, message, suggestion), r.Uses)
}

// isTaskfileExclude reports whether n is `exclude: PATTERN` under `inputs` or `generates`, as a Taskfile writes an exclusion.
func (r Reader) isTaskfileExclude(n *yaml.Node) bool {
	isExclude := n.Kind == yaml.MappingNode && len(n.Content) == 2 && n.Content[0].Value == "exclude"
	return isExclude && n.Content[1].Kind == yaml.ScalarNode && (r.Property == "inputs" || r.Property == "generates")
}

// RefuseForm refuses a node whose form is not the one that is wanted. Its result
// is that of a reader which cannot read a value.
func (r Reader) RefuseForm(n *yaml.Node, want, suggestion string) (model.Value, bool) {
	got := parse.Describe(n)
	switch {
	case n.Kind == yaml.ScalarNode && n.Style != 0:
		got = "the text " + got
	case r.isTaskfileExclude(n):
		suggestion = fmt.Sprintf("write the item as %q", "!"+n.Content[1].Value)
	case n.Kind == yaml.MappingNode && len(n.Content) == 2 && suggestion == "":
		suggestion = `quote the whole value if it is meant as text: ": " and braces make it a map`
	}
	if r.Of(n) != nil { // the user did not write the node, so how it is written is no advice
		got, suggestion = strings.TrimPrefix(got, "the text "), ""
	}
	r.Refuse(r.File.Pos(n), "want "+want+", got "+got, suggestion)
	return model.Value{}, false
}

// RefuseNull refuses a null. The place of a missing value is that of its key.
func (r Reader) RefuseNull(p *model.Property, key, n *yaml.Node) {
	pos, message := r.File.Pos(n), NullMessage
	if n.Value == "" {
		pos, message = r.File.Pos(key), "no value"
	}
	suggestion := "leave it out"
	switch {
	case p == schema.NameProperty && n.Value != "":
		suggestion = "quote it if that is the name"
	case p == schema.NameProperty:
		suggestion = "write the name"
	case p.Kind == model.Texts && p.Default == "unchanged": // the last item may have been deleted to remove it
		suggestion = "write [] to remove all; without the property, what is there stays"
	case p.Kind == model.Text:
		suggestion += `, or write "" for an empty text`
	}
	r.Refuse(pos, message, suggestion)
}

// NullMessage is the message for a null where a value is needed.
const NullMessage = "null is not allowed here"

// readers are the functions that read each kind with a form of its own. The other
// kinds are a text or a list of texts.
var readers = map[model.Kind]func(r Reader, p *model.Property, n *yaml.Node) (model.Value, bool){
	model.Text: func(r Reader, p *model.Property, n *yaml.Node) (model.Value, bool) {
		r.CheckComment(n, false)
		return r.ReadText(n, p.Kind.String())
	},
	model.Line: func(r Reader, p *model.Property, n *yaml.Node) (model.Value, bool) {
		r.CheckComment(n, p.Name == "name" || p.Name == "alias")
		return r.ReadLine(n)
	},
	model.Template:    func(r Reader, _ *model.Property, n *yaml.Node) (model.Value, bool) { return r.ReadLine(n) },
	model.Bool:        func(r Reader, p *model.Property, n *yaml.Node) (model.Value, bool) { return r.ReadBool(n) },
	model.Int:         readInteger,
	model.Count:       readInteger,
	model.Duration:    readDuration,
	model.Choice:      func(r Reader, p *model.Property, n *yaml.Node) (model.Value, bool) { return r.ReadChoice(n, p) },
	model.Codes:       readCodes,
	model.CodesOrTrue: readCodes,
	model.Environment: readEnvironment,
	model.TextMap:     readTextMap,
	model.AnyValue: func(r Reader, _ *model.Property, n *yaml.Node) (model.Value, bool) {
		return r.readAny(n), true
	},
}

// Read reads a value that is not null. It returns false after reporting why it is
// not a value of the property.
func (r Reader) Read(p *model.Property, n *yaml.Node) (model.Value, bool) {
	if read := readers[p.Kind]; read != nil {
		return read(r, p, n)
	}
	return r.readTexts(n, p.Kind)
}

// ValueAt returns the text of a scalar with its place and its placeholders.
func (r Reader) ValueAt(n *yaml.Node) model.Value {
	v := model.Value{Pos: r.File.Pos(n), Text: n.Value, Quoted: n.Style != 0}
	if f := r.Of(n); f != nil && !f.IsRendered {
		v.Quoted = v.Quoted && !f.Number
		if v.Placeholders = f.Placeholders; f.Placeholders == nil || n.Value != f.Template {
			v.Placeholders = &model.Placeholders{Template: cmp.Or(f.Template, model.PlaceholderByte), Expressions: f.From, ArePlain: f.isPlain(n.Value)}
		}
	}
	return v
}

// isPlain reports whether no value in the filled text can become syntax of a shell.
func (f *Fill) isPlain(text string) bool {
	if f.Placeholders == nil { // the text is one value
		return shelltext.IsPlain(text)
	}
	return !slices.ContainsFunc(f.Placeholders.Items, func(p model.Placeholder) bool { return !shelltext.IsPlain(p.Text) })
}

// CheckComment is RefuseCut. If often is set, because such values often hold a "#", it also warns of an ordinary
// comment right behind the value.
func (r Reader) CheckComment(n *yaml.Node, often bool) {
	if !r.RefuseCut(n, false) && often {
		r.warnOfComment(n)
	}
}

// checkCommandComment is CheckComment for a command line.
func (r Reader) checkCommandComment(n *yaml.Node) {
	if !r.RefuseCut(n, true) {
		r.warnOfComment(n)
	}
}

func (r Reader) warnOfComment(n *yaml.Node) {
	if comment := r.findComment(n); comment != "" {
		p := r.Problem(r.File.Pos(n), fmt.Sprintf("the value ends before %q, which is a comment", strings.TrimSpace(comment)),
			"quote the whole value if it is part of it, else put two spaces before the #")
		r.Sink.WarnValue(p, r.Uses)
	}
}

// RefuseCut refuses an unquoted value that YAML cuts at a # without a following space, as in "fixes bug #12", and reports
// whether it has done so. It finds nothing in a node whose expressions are already replaced.
func (r Reader) RefuseCut(n *yaml.Node, isCommand bool) bool {
	comment := r.findComment(n)
	if comment == "" || !hashInWord().MatchString(comment) {
		return false
	}
	// The corrected value is in the message, because only the message is redacted for a sensitive resource.
	message := fmt.Sprintf("the value %q is cut at the #, which begins a YAML comment", strings.TrimSpace(n.Value+comment))
	suggestion := `for a comment, put a space after the # and two before it; otherwise write the value with these quotes`
	if isCommand && !hasOpenQuote(n.Value) { // YAML's quotes would not keep a shell from cutting it too
		suggestion = `for a comment, put a space after the # and two before it; otherwise write \# for the #`
	}
	r.Refuse(r.File.Pos(n), message, suggestion)
	return true
}

// hasOpenQuote reports whether a command line ends inside the quotes of a shell.
func hasOpenQuote(line string) bool {
	return strings.ContainsAny(quotedPart().ReplaceAllString(line, ""), `"'`)
}

var quotedPart = model.Pattern(`\\.|'[^']*'|"(?:\\.|[^"\\])*"`)

func (r Reader) findComment(n *yaml.Node) string {
	if n.Kind != yaml.ScalarNode || n.Style != 0 {
		return ""
	}
	return r.File.Text.CommentBehind(n.Line, n.Column, n.Value)
}

var hashInWord = model.Pattern(`^ #[^ #]`)

// checkZero refuses a zero byte, which no argument of a program can hold.
func (r Reader) checkZero(n *yaml.Node) bool {
	if strings.Contains(n.Value, "\x00") {
		r.Refuse(r.File.Pos(n), "a zero byte in the text", "no program can be given one")
		return false
	}
	return true
}
