package render

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// The loader refuses some literal texts, such as $HOME under `environment`, and accepts them from a variable. The rendered manifest
// has to load, so it takes the characters $, ~ and * of such a text from variables.

var (
	refusedVariable = model.Pattern(`\$*(?:` + model.UsualVariable + `)`)
	homeInList      = model.Pattern(model.HomeInList)
	home            = model.Pattern(`~/`)
	refusedPath     = model.Pattern(`\$*(?:` + model.UsualVariable + `)|^!?(?:~|\$+(?:[^{]|\{[A-Z_][A-Z0-9_]*\}))`)
	star            = model.Pattern(`\*`)
)

var characterNames = map[rune]string{'$': "dollar", '~': "tilde", '*': "star"}

// literals has the variables that a rendered manifest uses, by name.
type literals map[string]string

// protectLiterals rewrites the texts in a rendered manifest that the loader would refuse, and adds their `vars`. Secrets must be
// redacted before, because a rewritten secret would not be found.
func protectLiterals(top *yaml.Node) {
	used := literals{}
	for _, key := range []string{"checks", "alerts", "tasks"} {
		for _, properties := range parse.Pairs(parse.Lookup(top, key)) {
			used.protectCommand(properties)
		}
	}
	for _, entry := range cmp.Or(parse.Lookup(top, "resources"), &yaml.Node{}).Content {
		for _, resource := range entry.Content[1].Content {
			used.protectResource(entry.Content[0].Value, resource)
		}
	}
	if len(used) == 0 {
		return
	}
	vars := &yaml.Node{Kind: yaml.MappingNode}
	for _, name := range slices.Sorted(maps.Keys(used)) {
		vars.Content = append(vars.Content, textNode(name, true), textNode(used[name], true))
	}
	top.Content = append(top.Content, textNode("vars", true), vars)
}

// protectResource handles a result of renderResource.
func (l literals) protectResource(typeName string, resource *yaml.Node) {
	name, properties := resource.Content[0], resource.Content[1]
	if properties.Kind == yaml.ScalarNode { // the form with the key name
		name, properties = properties, resource
	}
	switch ensure := parse.Lookup(properties, "ensure"); {
	case typeName == "exec", typeName == "provision":
		l.protectCommand(properties)
	case typeName != "file", ensure == nil, ensure.Value != "absent":
	case parse.Lookup(properties, "path") == nil:
		l.protect(name, star())
	default:
		l.protect(parse.Lookup(properties, "path"), star())
	}
}

func (l literals) protectCommand(properties *yaml.Node) {
	for key, under := range parse.Pairs(properties) {
		switch key.Value {
		case "environment":
			for _, text := range parse.Pairs(under) {
				if homeInList().MatchString(text.Value) {
					l.protect(text, home())
				}
				l.protect(text, refusedVariable())
			}
		case "creates":
			l.protect(under, refusedPath())
			l.protect(under, star())
		case "cwd", "inputs", "generates":
			l.protect(under, refusedPath())
		}
	}
}

// protect rewrites the parts that refused matches in a text, or in the items of a list.
func (l literals) protect(n *yaml.Node, refused *regexp.Regexp) {
	for _, item := range n.Content {
		l.protect(item, refused)
	}
	if strings.Contains(n.Value, "\n") || strings.Contains(n.Value, value.Redacted) || !refused.MatchString(n.Value) {
		return
	}
	*n = *textNode(refused.ReplaceAllStringFunc(n.Value, l.spell), true)
}

// spell returns text with an expression for each $, ~ and *.
func (l literals) spell(text string) string {
	var spelled strings.Builder
	for _, character := range text {
		if name := characterNames[character]; name != "" {
			l[name] = string(character)
			spelled.WriteString("${var." + name + "}")
		} else {
			spelled.WriteRune(character)
		}
	}
	return spelled.String()
}
