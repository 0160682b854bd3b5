package importer

import (
	"cmp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/parse"
)

// loopForms maps `with_*` keywords to the equivalent expressions from Ansible's documentation. X is the keyword's value.
var loopForms = map[string]string{
	"with_dict":      "X | dict2items",
	"with_flattened": "X | flatten",
	"with_fileglob":  "query('fileglob', X)",
	"with_file":      "query('file', X)",
}

// readLoop converts the task's loop and `loop_control`.
func (c *conversion) readLoop() {
	loop := c.Loop()
	if loop.Key == "" || c.Module == "include_vars" {
		return
	}
	c.loop = c.convertLoop(loop.Key, clone(loop.Value))
	if c.loop == nil {
		c.decide("settle has no " + loop.Key + " of this form: write for_each with a list")
	}
	for _, p := range playbook.Pairs(c.Keyword("loop_control")) {
		switch name := playbook.TextOf(p.Value); p.Key {
		case "label":
		case "loop_var":
			if name != "item" {
				c.with = append(c.with, playbook.Pair{Key: name, Value: str("{{ item }}")})
			}
		case "index_var":
			c.with = append(c.with, playbook.Pair{Key: name, Value: str("{{ each.key }}")})
		default:
			c.decide("for_each has nothing like " + p.Key + " of loop_control")
		}
	}
}

func (c *conversion) loopVariable() string { return nameItem(c.Task) }

// nameItem returns the name of the task's loop variable.
func nameItem(t *playbook.Task) string {
	return cmp.Or(playbook.TextOf(parse.Lookup(t.Keyword("loop_control"), "loop_var")), "item")
}

// isOfLoop reports whether name is the task's loop or index variable.
func isOfLoop(t *playbook.Task, name string) bool {
	index := playbook.TextOf(parse.Lookup(t.Keyword("loop_control"), "index_var"))
	return t.Loop().Key != "" && (name == nameItem(t) || name == index)
}

// convertLoop returns the `for_each` value for an Ansible loop, or nil if there is no equivalent.
func (c *conversion) convertLoop(keyword string, n *yaml.Node) *yaml.Node {
	if parse.IsNull(n) {
		return nil
	}
	if keyword == "loop" || keyword == "with_list" || keyword == "with_items" && c.isFlat(n) {
		return n
	}
	var terms []string
	for _, term := range listTerms(n) {
		code, ok := toExpression(term)
		if !ok {
			return nil
		}
		terms = append(terms, code)
	}
	if code := composeLoop(keyword, terms, n.Kind == yaml.SequenceNode); code != "" {
		return str("{{ " + code + " }}")
	}
	return nil
}

func listTerms(n *yaml.Node) []*yaml.Node {
	if n.Kind == yaml.SequenceNode {
		return n.Content
	}
	return []*yaml.Node{n}
}

// composeLoop returns the Jinja expression equivalent to a `with_*` keyword, or "". isList is true if terms were written as
// a YAML list.
func composeLoop(keyword string, terms []string, isList bool) string {
	all := strings.Join(terms, ", ")
	switch form := loopForms[keyword]; {
	case keyword == "with_items" && isList:
		return "[" + all + "] | flatten(1)"
	case keyword == "with_items":
		return "[" + all + "] | flatten(2)"
	case keyword == "with_flattened":
		return strings.Replace(form, "X", "["+all+"]", 1)
	case keyword == "with_dict" && len(terms) != 1:
		return ""
	case form != "":
		return strings.Replace(form, "X", all, 1)
	case slices.Contains([]string{"with_nested", "with_cartesian"}, keyword) && len(terms) > 1:
		return terms[0] + " | product(" + strings.Join(terms[1:], ", ") + ") | map('flatten', 1) | list"
	case keyword != "with_subelements":
	case len(terms) == 2:
		return terms[0] + " | subelements(" + terms[1] + ")"
	case len(terms) == 3 && strings.Contains(terms[2], "'skip_missing': true"):
		return terms[0] + " | subelements(" + terms[1] + ", skip_missing=true)"
	}
	return ""
}

// isFlat reports whether n appears to be a list without nested lists, for which `with_items` behaves like `loop`.
func (c *conversion) isFlat(n *yaml.Node) bool {
	if n.Kind == yaml.SequenceNode {
		return !slices.ContainsFunc(n.Content, c.mayBeList)
	}
	code, isWhole := wholeExpression(n.Value)
	return isWhole && !slices.ContainsFunc(c.site.Values[code], func(v playbook.Value) bool {
		isText := v.Node.Kind == yaml.ScalarNode && !ansiblecfg.IsTemplate(v.Node.Value) && !parse.IsNull(v.Node)
		return isText || v.Node.Kind == yaml.SequenceNode && slices.ContainsFunc(v.Node.Content, c.mayBeList)
	})
}

// mayBeList reports whether a loop item is a list, or an expression that may yield a list.
func (c *conversion) mayBeList(n *yaml.Node) bool {
	n = parse.Target(n)
	code, isWhole := wholeExpression(c.guess(n.Value))
	return n.Kind == yaml.SequenceNode || isWhole && !slices.ContainsFunc(c.site.Values[code], func(v playbook.Value) bool { return v.Node.Kind == yaml.MappingNode })
}
