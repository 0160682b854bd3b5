package folders

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Variable is a property of a type.
type Variable struct {
	eval.Variable
	Description string
	Pattern     *regexp.Regexp // nil if unset
	Doubtful    *Doubt         // nil if unset
	Uncompared  bool
	IsVerbatim  bool // scalars are kept as written, not converted to numbers or booleans
	IsPath      bool // `type: path`: the script receives the value after path.Clean
	IsFile      bool // `type: file`: the value is the path of a project file

	DistinctFrom []string // properties whose value, in any instance of the type, this property must not repeat

	Demand, Adds bool   // merge rules; see model.Property
	ExactIf      string // see model.Property.ExactIf
}

// reserved lists the property names that a type.yaml cannot declare, because every type has them. For compatibility the
// list is frozen: a type's own property overrides a common property from a later release.
var reserved = strings.Fields(`alias for_each description tags when control require subscribe before notify on_refresh
	timeout tries try_sleep sensitive keep ignore_failure onlyif unless`)

// declare reads the type's properties from `vars`, and adds `name` and `ensure`.
func (r reader) declare() {
	f := r.folder
	vars, own := &yaml.Node{Kind: yaml.MappingNode}, map[string]Variable{}
	written := parse.Lookup(f.File.Root, "vars")
	if written != nil && written.Kind != yaml.MappingNode && !parse.IsNull(written) {
		_, _ = r.shape("vars").RefuseForm(written, model.Vars.String(), "write each on a line of its own: NAME: DEFAULT")
	}
	for key, under := range parse.Pairs(written) {
		switch {
		case f.File.IsJinja: // Ansible variables, which Env.Declare reads
		case !IsName(key.Value):
			r.refuse("vars", key, fmt.Sprintf("%q is no name of a property", key.Value), "use lower-case letters, digits and _")
		case slices.Contains(reserved, key.Value):
			r.refuse("vars", key, key.Value+" is a property of every type", "give it another name")
		default:
			own[key.Value], under = r.readOwnKeys(under)
			vars.Content = append(vars.Content, key, r.complete(key.Value, under))
		}
	}
	for _, name := range []string{"name", "ensure"} {
		if _, ok := own[name]; !ok {
			vars.Content = append(vars.Content, word(name), r.complete(name, &yaml.Node{Kind: yaml.MappingNode}))
		}
	}
	f.Declared = r.Env.Declare(eval.Source{File: f.File, Dir: f.Dir, IsPlay: f.IsPlay, Facts: f.facts}, vars)
	for _, declared := range f.Declared.Variables() {
		if declared.IsOfRole && slices.Contains(reserved, declared.Name) { // templates can read the variable, but an instance cannot set it
			continue
		}
		v := own[declared.Name]
		v.Variable = declared
		if v.IsVerbatim {
			f.Declared.KeepVerbatim(v.Name)
		}
		f.Variables = append(f.Variables, v)
	}
	for _, v := range f.Variables {
		r.checkMerging(v, parse.Lookup(written, v.Name))
		r.checkFile(v, parse.Lookup(written, v.Name))
		r.checkDistinct(v, parse.Lookup(written, v.Name))
	}
	r.checkData()
}

// checkDistinct rejects a name under `distinct_from` that is not a property. n is the variable's declaration.
func (r reader) checkDistinct(v Variable, n *yaml.Node) {
	for _, name := range v.DistinctFrom {
		if !slices.ContainsFunc(r.folder.Variables, func(other Variable) bool { return other.Name == name }) {
			r.refuse("vars", n, fmt.Sprintf("distinct_from: the type has no property %q", name), "declare it under vars")
		}
	}
}

// checkFile rejects `type: file` on `name` and `ensure`, which the script receives unchanged. n is the variable's
// declaration.
func (r reader) checkFile(v Variable, n *yaml.Node) {
	if v.IsFile && (v.Name == "name" || v.Name == "ensure") {
		r.refuse("vars", n, v.Name+" cannot have type: file", "declare another property for the file")
	}
}

// checkMerging rejects `demand`, `adds` and `exact_if` where they have no effect. n is the variable's declaration.
func (r reader) checkMerging(v Variable, n *yaml.Node) {
	isSwitch := func(other Variable) bool { return other.Name == v.ExactIf && other.Type == value.Bool }
	switch {
	case v.Demand && v.Default == nil:
		r.refuse("vars", n, v.Name+" has demand, but no default to demand", "add a default")
	case v.Adds && v.Type != value.List:
		r.refuse("vars", n, v.Name+" has adds, but is not a list", "write type: list")
	case v.ExactIf != "" && !v.Adds:
		r.refuse("vars", n, v.Name+" has exact_if without adds", "write adds: true, or drop exact_if")
	case v.ExactIf != "" && !slices.ContainsFunc(r.folder.Variables, isSwitch):
		r.refuse("vars", n, fmt.Sprintf("exact_if: the type has no boolean property %q", v.ExactIf), "declare it with type: bool")
	}
}

func word(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Value: text, Line: 1, Column: 1}
}

// readOwnKeys reads the keys that only a type's variables have, such as `pattern`. It returns the rest of the declaration,
// which has the syntax of a manifest's variable.
func (r reader) readOwnKeys(n *yaml.Node) (v Variable, rest *yaml.Node) {
	if n.Kind != yaml.MappingNode {
		return v, n
	}
	rest = &yaml.Node{Kind: yaml.MappingNode, Line: n.Line, Column: n.Column}
	isDeclaration := parse.Lookup(n, "type") != nil || parse.Lookup(n, "default") != nil // otherwise a map such as {adds: 1} is the default value
	for key, under := range parse.Pairs(n) {
		name := key.Value
		switch {
		case isDeclaration && slices.Contains([]string{"demand", "adds", "exact_if", "doubtful", "verbatim", "distinct_from"}, name):
			r.readLaterKey(&v, name, under)
		case name == "type" && (under.Value == "path" || under.Value == "file"):
			v.IsPath = under.Value == "path"
			v.IsFile = under.Value == "file"
			text := *under
			text.Value = string(value.String)
			rest.Content = append(rest.Content, key, &text)
		case name == "pattern":
			v.Pattern = r.readPattern(under)
		case name == "compare":
			read, ok := r.shape("vars").ReadBool(under)
			v.Uncompared = ok && !read.Bool
		default:
			if rest.Content = append(rest.Content, key, under); key.Value == "description" {
				v.Description = strings.TrimSpace(under.Value)
			}
		}
	}
	if len(rest.Content) < len(parse.Flatten(n)) && parse.Lookup(rest, "description") == nil { // keep rest from being parsed as a default value
		rest.Content = append(rest.Content, word("description"), word("-"))
	}
	return v, rest
}

// readLaterKey reads a variable's `doubtful`, `distinct_from`, `exact_if`, `demand`, `adds` or `verbatim`. These keys were
// added later, so for compatibility they count only next to `type` or `default`.
func (r reader) readLaterKey(v *Variable, key string, n *yaml.Node) {
	if key == "doubtful" {
		v.Doubtful = r.readDoubt(n)
		return
	}
	if key == "distinct_from" {
		names, _ := r.shape("vars").Read(&model.Property{Kind: model.Lines}, n)
		for _, name := range names.Each() {
			v.DistinctFrom = append(v.DistinctFrom, name.Text)
		}
		return
	}
	if key == "exact_if" {
		read, _ := r.shape("vars").ReadText(n, "the name of a property")
		v.ExactIf = read.Text
		return
	}
	read, _ := r.shape("vars").ReadBool(n)
	switch key {
	case "demand":
		v.Demand = read.Bool
	case "adds":
		v.Adds = read.Bool
	default:
		v.IsVerbatim = read.Bool
	}
}

func (r reader) readPattern(n *yaml.Node) *regexp.Regexp {
	text, ok := r.shape("vars").ReadText(n, "a regular expression")
	if !ok {
		return nil
	}
	pattern, err := regexp.Compile(text.Text)
	if err != nil {
		r.refuse("vars", n, "pattern: "+err.Error(), "")
	}
	return pattern
}

// complete fills in the omitted keys in the declaration of `name` or `ensure`.
func (r reader) complete(name string, n *yaml.Node) *yaml.Node {
	add := func(key string, under *yaml.Node) {
		if parse.Lookup(n, key) == nil {
			n.Content = append(n.Content, word(key), under)
		}
	}
	if name == "ensure" && n.Kind == yaml.ScalarNode {
		n = &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{word("default"), n}}
	}
	switch {
	case name == "name" && n.Kind != yaml.MappingNode:
		r.refuse("vars", n, "name is the name of the instance, and has no default", "declare only its pattern and description, or leave it out")
	case name == "name":
		add("type", word("string"))
	case name == "ensure" && n.Kind == yaml.MappingNode:
		states := &yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{word("present"), word("absent")}}
		if _, ok := r.values["program"]; !ok && len(n.Content) == 0 && !strings.Contains(r.folder.File.Text.All, "var.ensure") {
			states.Content = states.Content[:1] // the type's resources would ignore `ensure: absent`
		}
		add("default", word("present"))
		add("enum", states)
		for _, state := range parse.Lookup(n, "enum").Content {
			if state.Value != "present" && state.Value != "absent" {
				r.refuse("vars", state, "ensure is present or absent", "declare another property for "+parse.Describe(state))
			}
		}
	}
	return n
}

var kinds = map[value.Type]model.Kind{
	"": model.AnyValue, value.String: model.Text, value.Int: model.Int, value.Bool: model.Bool, value.List: model.AnyList, value.Table: model.AnyMap,
}

// guards are the properties `onlyif` and `unless`, which every instance accepts.
var guards = []model.Property{
	{
		Name: "onlyif", Kind: model.CommandLines, Meaning: "check and change the instance only if every one of these commands exits 0",
		More:    "A guard runs once for all resources of the instance, without a shell. settle plan runs guards too, so they must not change anything.",
		Example: "test -e /etc/app.conf",
	},
	{
		Name: "unless", Kind: model.CommandLines, Meaning: "check and change the instance only if none of these commands exits 0",
		More: "See onlyif for how guards run.", Example: "test -e /etc/app.frozen",
	},
}

// describe builds Folder.Vocabulary, the schema and help text for the type's instances.
func (r reader) describe() {
	f := r.folder
	t := &model.Type{Name: f.Name, Decode: func(*model.Body) model.Spec { return nil }, Example: strings.TrimSpace(r.values["example"].Text)}
	t.Meaning, t.More = splitDescription(cmp.Or(r.values["description"].Text, "the type in "+f.File.Path))
	t.More = strings.TrimPrefix(t.More+describeOutputs(f), "\n\n")
	var required []string
	for _, v := range f.Variables {
		if v.Name == "name" {
			continue
		}
		p := describeVariable(v)
		if t.Properties = append(t.Properties, p); p.Required {
			required = append(required, p.Name+": "+p.Example)
		}
	}
	t.Properties = append(t.Properties, guards...)
	t.Example = cmp.Or(t.Example, "- NAME: {"+strings.Join(required, ", ")+"}")
	f.Vocabulary = schema.NewVocabulary(t)
}

// splitDescription returns the first paragraph of a description as one line, and the rest.
func splitDescription(text string) (meaning, more string) {
	meaning, more, _ = strings.Cut(strings.TrimSpace(text), "\n\n")
	return strings.TrimSuffix(strings.Join(strings.Fields(meaning), " "), "."), more
}

func describeVariable(v Variable) model.Property {
	p := model.Property{Name: v.Name, Kind: kinds[v.Type], Purpose: model.ForVariable, Secret: v.Secret, Required: v.Required}
	p.Demand, p.Adds, p.ExactIf = v.Demand, v.Adds, v.ExactIf
	if v.Default != nil && !v.Secret {
		p.Default = format(v.Default, yaml.FlowStyle)
	}
	if v.Enum != nil && !v.Secret {
		for _, choice := range v.Enum.Content {
			p.Choices = append(p.Choices, parse.Target(choice).Value)
		}
		if v.Type == "" || v.Type == value.String {
			p.Kind = model.Choice
		}
	}
	if p.Meaning, p.More = splitDescription(v.Description); p.Meaning == "" && v.Name == "ensure" {
		p.Meaning = "whether it must exist"
	}
	p.Meaning, p.Example = cmp.Or(p.Meaning, p.Kind.String()), cmp.Or(p.Default, "…")
	if strings.Contains(p.Default, "${") { // the expression may use the type's variables, which a manifest cannot read
		p.Example = "…"
	}
	if v.IsFile {
		p.More = strings.TrimSpace(p.More + "\n\nThe value is the path of a file of the project, relative to the manifest. The file is sent over ssh.")
	}
	if v.RefusesEmpty {
		p.More = strings.TrimSpace(p.More + "\n\nThe value must not be empty.")
	}
	if v.Pattern != nil {
		p.More = strings.TrimSpace(p.More + "\n\nThe value must match " + v.Pattern.String())
	}
	return p
}
