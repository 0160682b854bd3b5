package folders

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/value"
)

// readLister returns the settings for the script's list verb, which finds existing objects. It returns nil without `list:
// true`.
func (r reader) readLister() *program.Lister {
	if !r.values["list"].Bool {
		return nil
	}
	f, l := r.folder, &program.Lister{Rules: map[string]program.Rule{}}
	if f.RunAs != nil && isFixed(f.RunAs) {
		l.RunAs = f.RunAs.Value
	}
	for _, need := range f.Needs {
		for _, n := range need.Names {
			if need.Kind == model.ObjectProgram && isFixed(n) {
				l.Programs = append(l.Programs, n.Value)
			}
		}
	}
	for _, v := range f.Variables {
		l.Rules[v.Name] = readRule(v)
	}
	return l
}

// isFixed reports whether a YAML node contains no ${…} expression at any depth.
func isFixed(n *yaml.Node) bool {
	n = parse.Target(n)
	for _, under := range n.Content {
		if !isFixed(under) {
			return false
		}
	}
	return !strings.Contains(n.Value, "${")
}

func readRule(v Variable) program.Rule {
	rule := program.Rule{IsRequired: v.Required, Pattern: v.Pattern}
	if v.Enum != nil && isFixed(v.Enum) {
		for _, choice := range v.Enum.Content {
			rule.Choices = append(rule.Choices, parse.Target(choice).Value)
		}
	}
	switch n := v.Default; {
	case n == nil, parse.IsNull(n):
	case n.Value == "${var.name}":
		rule.IsName = true
	case !isFixed(n):
		rule.IsComputed = true
	case n.Kind == yaml.ScalarNode: // keep the string, so that 0640 is not read as a number
		rule.Default = n.Value
	default:
		rule.IsComputed = n.Decode(&rule.Default) != nil
		rule.Default = value.FromNative(rule.Default)
	}
	return rule
}
