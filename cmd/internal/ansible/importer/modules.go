package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// module describes how to convert an Ansible module.
type module struct {
	names string // space-separated module names
	typ   string // settle resource type; "" if rule adds the resources

	// parameters is a space-separated list of the module's parameters, with | between aliases:
	//
	//	NAME           copied to the property of the same name
	//	NAME>PROPERTY  copied to PROPERTY; @ means the resource name
	//	NAME=VALUE     dropped; any other value needs a manual decision
	//	NAME-          dropped, because it does not affect the result
	//	NAME*          converted by rule
	parameters string
	states     string // space-separated STATE or STATE>ENSURE; * allows a templated state
	rule       func(*conversion)

	hasOwner       bool // the result depends on the user who runs the module
	hasEnvironment bool // the result depends on environment variables
}

// parameter is one parsed item of module.parameters.
type parameter struct {
	names []string
	sign  string // one of > = - *
	text  string // property name or required value
}

var parameterForm = model.Pattern(`^([\w|-]+?)(?:([>=])(.*)|([-*]))?$`)

func (m module) findParameter(name string) (parameter, bool) {
	for written := range strings.FieldsSeq(m.parameters) {
		if !strings.Contains(written, name) {
			continue
		}
		form := parameterForm().FindStringSubmatch(written)
		p := parameter{strings.Split(form[1], "|"), cmp.Or(form[2], form[4], ">"), form[3]}
		if form[2] == "" {
			p.text = p.names[0]
		}
		if slices.Contains(p.names, name) {
			return p, true
		}
	}
	return parameter{}, false
}

func findModule(name string) module {
	for _, m := range listModules() {
		if strings.Contains(" "+m.names+" ", " "+name+" ") {
			return m
		}
	}
	return module{}
}

// convertModule converts the task's module and arguments using the module table.
func (c *conversion) convertModule() {
	if c.module = findModule(c.Module); c.module.names == "" {
		c.decide(adviseModule(c.Module))
		return
	}
	if c.module.typ != "" {
		c.add(c.module.typ)
	}
	for _, pair := range c.Arguments {
		if !parse.IsNull(pair.Value) && c.Argument(pair.Key) == pair.Value {
			c.convertParameter(pair)
		}
	}
	if _, takesText := c.module.findParameter("_raw_params"); c.Free != "" && !takesText {
		c.decide(fmt.Sprintf("it is unknown which parameters %q stands for: write them out", c.Free))
	}
	if c.module.rule != nil && c.question == "" {
		c.module.rule(c)
	}
	if c.main != nil && c.main.get("backup") != nil {
		c.addRemark("With backup, the replaced file lies in the state directory, for settle restore. Ansible left it beside the new file.")
	}
	c.checkLogin()
}

// checkLogin handles a `become_user` or `environment` that the module's rule did not convert.
func (c *conversion) checkLogin() {
	switch {
	case c.main == nil || c.main.typ == "exec" || c.main.typ == model.FactType:
	case c.user != "" && c.module.hasOwner:
		c.decide("it runs as " + c.user + ", and settle as root: give the resource its owner and group")
	case len(c.Environment) > 0 && c.main.typ == "package":
		c.addEnvironment(c.main)
	case len(c.Environment) > 0 && c.module.hasEnvironment:
		c.decide("a resource of the type " + c.main.typ + " takes no environment: drop it, or use a command")
	}
}

func (c *conversion) convertParameter(pair playbook.Pair) {
	p, isKnown := c.module.findParameter(pair.Key)
	text := playbook.TextOf(pair.Value)
	switch {
	case pair.Key == "state" && c.module.states != "":
		c.convertState(text)
	case !isKnown:
		c.limit(text, "", fmt.Sprintf("settle has nothing like the parameter %s of %s%s", pair.Key, c.Module, adviseParameter(c.Module, pair.Key)))
	case p.sign == "=" && !isSameWord(text, p.text):
		c.limit(text, p.text, fmt.Sprintf("settle knows %s of %s only as %s%s", pair.Key, c.Module, strings.ReplaceAll(p.text, ",", " or "), adviseParameter(c.Module, pair.Key)))
	case p.sign != ">":
	case pair.Key == "backup" && isSameWord(text, "false"): // Ansible's default; in settle it would rule out `settle undo`
	case p.text == "@":
		c.rename(pair.Value)
	default:
		c.main.set(p.text, c.fit(c.main.typ, p.text, pair.Value))
	}
}

// limit handles an argument that settle supports only if it is omitted, empty, or one of the comma-separated words. A
// templated argument gets a `fail` entry that checks it per host. Otherwise the task needs a manual decision.
func (c *conversion) limit(text, words, reason string) {
	code, isWhole := wholeExpression(text)
	if !isWhole || c.isHandler {
		c.decide(reason)
		return
	}
	if more := map[string]string{"true": "true,yes", "false": "false,no"}[words]; more != "" {
		words = more
	}
	accepted := "omit, 'none', ''"
	for word := range strings.FieldsSeq(strings.ReplaceAll(words, ",", " ")) {
		accepted += ", '" + word + "'"
	}
	e := &entry{typ: schema.Fail, name: c.claim(schema.Fail, c.title())}
	e.set("message", literal(reason))
	e.set("when", str(enclose(code)+" | string | lower not in ["+accepted+"]"))
	c.guards = append(c.guards, e)
}

// rename names the resource after the object it manages, and moves the task name to `description`.
func (c *conversion) rename(name *yaml.Node) {
	if playbook.TextOf(name) == "" {
		c.decide("it names several objects: write a for_each over them")
	}
	if c.Name != "" && c.Name != name.Value {
		c.main.set("description", str(c.title()))
	}
	c.main.name = name.Value
}

// isSameWord reports whether text equals one of the comma-separated words, allowing Ansible's boolean spellings.
func isSameWord(text, words string) bool {
	truth, isTruth := playbook.ReadTruth(text)
	return slices.Contains(strings.Split(words, ","), text) || isTruth && words == fmt.Sprint(truth)
}

func (c *conversion) convertState(state string) {
	for written := range strings.FieldsSeq(c.module.states) {
		name, ensure, _ := strings.Cut(written, ">")
		switch {
		case name == "*" && ansiblecfg.IsTemplate(state):
			c.main.set("ensure", str(state))
			return
		case name == state && ensure != "":
			c.main.set("ensure", str(ensure))
			return
		case name == state:
			return
		}
	}
	c.decide(fmt.Sprintf("settle has nothing like the state %s of %s: write a resource for each state that is meant, with a when", state, c.Module))
}

var (
	octal   = model.Pattern(`^0o?([0-7]{1,4})$`)
	decimal = model.Pattern(`^[1-9]\d*$`)
)

// fit converts a module argument to the YAML type that the settle property expects.
func (c *conversion) fit(typ, property string, n *yaml.Node) *yaml.Node {
	if n = clone(n); n.Kind != yaml.ScalarNode || n.Tag == parse.UnsafeTag {
		return n
	}
	kind := model.Text
	if at := slices.IndexFunc(c.types[typ].Properties, func(p model.Property) bool { return p.Name == property }); at >= 0 {
		kind = c.types[typ].Properties[at].Kind
	}
	truth, isTruth := playbook.ReadTruth(n.Value)
	_, isSwitch := value.ParseSwitch(n.Value)
	switch {
	case ansiblecfg.IsTemplate(n.Value):
		return str(n.Value)
	case property == "mode":
		return c.fitMode(n)
	case kind == model.Bool && isTruth:
		return word(fmt.Sprint(truth))
	case (kind == model.Int || property == "port") && number().MatchString(n.Value):
		return word(n.Value)
	case n.Style == 0 && isSwitch: // Ansible parses a boolean, and formats it as Python does
		return str(choose(truth, "True", "False"))
	}
	return str(n.Value)
}

func (c *conversion) fitMode(n *yaml.Node) *yaml.Node {
	m := octal().FindStringSubmatch(n.Value)
	switch {
	case n.Value == "preserve":
		c.decide("settle has no mode preserve: write the mode")
	case m != nil:
		return str(fmt.Sprintf("%04s", m[1]))
	case n.Style == 0 && decimal().MatchString(n.Value):
		c.decide("Ansible reads the mode " + n.Value + " as a decimal number, which is hardly meant: write it in quotes, with a leading 0")
	}
	return str(n.Value)
}

// text returns a module argument as a string, or "" if it is unset.
func (c *conversion) text(names ...string) string { return playbook.TextOf(c.Argument(names...)) }

// truth returns a boolean module argument. A templated value marks the task for a manual decision.
func (c *conversion) truth(fallback bool, names ...string) bool {
	text := c.text(names...)
	truth, ok := playbook.ReadTruth(text)
	if text != "" && !ok {
		c.decide("its " + names[0] + " is computed, and changes what the resource has to say: write a resource for each case, with a when")
	}
	return truth || text == "" && fallback
}

func (c *conversion) addEnvironment(e *entry) {
	var pairs []playbook.Pair
	for _, n := range c.Environment {
		switch {
		case n.Kind == yaml.ScalarNode && len(c.Environment) == 1:
			e.set("environment", str(n.Value))
		case n.Kind == yaml.ScalarNode:
			c.decide("it has several environments, of which Jinja computes one: combine them")
		}
		for _, p := range playbook.Pairs(n) {
			pairs = append(pairs, playbook.Pair{Key: p.Key, Value: c.fit("exec", "environment", p.Value)})
		}
	}
	if len(pairs) > 0 {
		e.set("environment", mapOf(pairs, 0))
	}
}
