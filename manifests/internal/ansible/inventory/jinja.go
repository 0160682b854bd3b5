package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/ansiblefacts"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/secrets"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/budget"
)

var (
	loginNames = []string{"ansible_host", "ansible_port", "ansible_user", "ansible_ssh_host", "ansible_ssh_port", "ansible_ssh_user"}
	hostNames  = []string{"inventory_hostname", "inventory_hostname_short", "group_names", "groups", "hostvars"}
	dirNames   = []string{"inventory_dir", "playbook_dir"} // set only if there is an inventory file
)

// Defines reports whether name is a built-in Ansible variable that the inventory provides, such as groups or ansible_host.
func Defines(name string) bool {
	return slices.Contains(hostNames, name) || slices.Contains(loginNames, name) || slices.Contains(dirNames, name)
}

// isFact reports whether Ansible would treat name as a fact if the inventory does not set it.
func isFact(name string) bool { return ansiblefacts.MayHave(name) && !Defines(name) }

// Jinja provides Ansible's built-in inventory variables (see Defines) to templates.
type Jinja struct {
	*Inventory
	Facts Facts     // nil where facts are not known
	Rules *py.Rules // may be nil
}

// Facts provides the facts of hosts for Jinja's hostvars.
type Facts interface {
	Declared(host, name string) (v py.Value, isShared bool)
	OfAnsible(host, name string) py.Value
}

// Lookup returns the value of a variable, or nil. Like other Jinja operations, it panics with a *py.Error on failure.
func (j Jinja) Lookup(name string) py.Value {
	if (name == "groups" || name == "hostvars") && len(j.Groups()) == 0 {
		panic(py.Errorf(noGroups))
	}
	switch name {
	case "groups":
		groups := &py.Dict{}
		for _, group := range j.Groups() {
			groups.Set(py.Str(group.Name), py.Strings(group.Hosts))
		}
		return groups
	case "hostvars":
		hosts := &py.Dict{}
		for _, host := range j.Groups()[0].Hosts {
			hosts.Set(py.Str(host), &py.Object{What: "the set of variables of " + host, IsMap: true, Get: func(name string) py.Value { return j.lookupFor(host, name) }})
		}
		return hosts
	case "ansible_host", "ansible_ssh_host":
		return j.lookupFor(j.Name, Address)
	case "ansible_ssh_port", "ansible_ssh_user":
		return cmp.Or(j.lookupFor(j.Name, name), j.lookupFor(j.Name, strings.Replace(name, "ssh_", "", 1)))
	}
	return j.lookupFor(j.Name, name)
}

func (j Jinja) lookupFor(host, name string) py.Value {
	if name == "groups" {
		return j.Lookup(name)
	}
	found := j.Values(name, []string{host})[0]
	n, err := parseValue(found)
	isUnset := n == nil && (err == nil || found.IsClosed) // a host that applies from a timer cannot decrypt other hosts' files
	if isUnset && j.Facts != nil && !Defines(name) {
		if v, isShared := j.Facts.Declared(host, name); isShared {
			return v
		}
	}
	switch {
	case err != nil:
		panic(py.Errorf("%v", err))
	case n != nil:
		return j.Rules.Offer(convert(n, func(n *yaml.Node) py.Value { return py.Str(n.Value) }), readNative(found))
	case Defines(name) && !slices.Contains(dirNames, name):
		return nil
	case !ansiblefacts.MayHave(name):
		return ansiblefacts.OfRun(name)
	case j.Facts != nil:
		return j.Facts.OfAnsible(host, name)
	}
	panic(py.Errorf("%s", describeFact(name, host)).Suggest(suggestValue))
}

// convert converts a YAML node to a Jinja value by Ansible's rules. It calls text to convert each string.
func convert(n *yaml.Node, text func(*yaml.Node) py.Value) py.Value {
	switch n = parse.Target(n); n.Tag {
	case "!vault":
		panic(py.Errorf("the value is encrypted with ansible-vault"))
	case "!unsafe":
		text = func(n *yaml.Node) py.Value { return py.Str(n.Value) }
	}
	switch n.Kind {
	case yaml.SequenceNode:
		list := py.NewList()
		for _, item := range n.Content {
			list.Items = append(list.Items, convert(item, text))
		}
		return list
	case yaml.MappingNode:
		dict := &py.Dict{}
		for key, under := range parse.Pairs(n) {
			dict.Set(convert(key, func(n *yaml.Node) py.Value { return py.Str(n.Value) }), convert(under, text))
		}
		return dict
	}
	if n.Style != 0 {
		return text(n)
	}
	switch v := formats.ReadWord(n.Value); {
	case v == nil && strings.Count(n.Value, "-") < 2: // a date is fine, since it prints as written
		panic(py.Errorf("Ansible reads %s as a number", n.Value).Suggest("quote it"))
	case v == nil || py.Is[py.Str](v):
		return text(n)
	default:
		return v
	}
}

// Undefined is the error that Render returns for an undefined variable.
type Undefined struct{ error }

// Render renders the {{ … }} in the value of an Ansible inventory variable, using the variables of the same host.
func Render(n *yaml.Node, inv *Inventory, version outside.Ansible) (rendered Value, err error) {
	isMissing := false
	defer func() {
		p := recover()
		if failure, ok := p.(*py.Error); ok {
			err = describe(cmp.Or(failure.Message, "a part of the value is undefined"), failure.Suggestion)
			if isMissing {
				err = Undefined{err}
			}
		} else if p != nil {
			panic(p)
		}
	}()
	j := Jinja{Inventory: inv, Rules: NewRules(version)}
	context := jinja.Context{
		Open: func(string) (*jinja.File, error) { return nil, fs.ErrNotExist }, Budget: &budget.Budget{}, Rules: j.Rules,
		Secrets: &secrets.Tracker{Known: func() []string { return nil }},
		Lookup: func(name string) py.Value {
			if Defines(name) {
				return j.Lookup(name)
			}
			if name == "lookup" { // not a variable, so do not search encrypted vaults for it
				return nil
			}
			return j.lookupFor(inv.Name, name)
		},
	}
	context.Query = defineQuery(inv, context.Lookup)
	natives := map[*yaml.Node]py.Value{}
	v := convert(n, func(n *yaml.Node) py.Value {
		if !jinja.IsTemplate(n.Value) {
			return py.Str(n.Value)
		}
		v, native, failure := jinja.NewFile("", n.Value).EvaluateBoth(context)
		natives[n] = cmp.Or(native, v)
		if failure != nil && strings.Contains(failure.Suggestion, "under with") { // `with` does not exist in an inventory
			failure.Suggestion = suggestPlain
		}
		if failure != nil {
			isMissing = failure.IsMissing
			panic(&py.Error{Message: failure.Message, Suggestion: failure.Suggestion})
		}
		return v
	})
	native := convert(n, func(n *yaml.Node) py.Value { return cmp.Or[py.Value](natives[n], py.Str(n.Value)) })
	return describeBoth(v, native), nil
}

func describe(message, suggestion string) error {
	if suggestion == "" {
		return errors.New(message)
	}
	return fmt.Errorf("%s; %s", message, suggestion)
}

// write formats v as single-line YAML, which unlike JSON preserves numeric keys.
func write(v py.Value) string {
	var parts []string
	switch v := v.(type) {
	case *py.Dict:
		for i, key := range v.Keys {
			parts = append(parts, write(key)+": "+write(v.Values[i]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case *py.List:
		for _, item := range py.Items(v) {
			parts = append(parts, write(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	}
	return formats.JSON{}.Write(v)
}
