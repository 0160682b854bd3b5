package importer

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// This file finds the values that an argument takes in a loop over a literal list.

// quotedKey matches a subscript such as ['src'].
var quotedKey = model.Pattern(`\[['"](\w+)['"]\]`)

// expandItems returns text once for each item of t's loop, with expressions such as {{ item }} and {{ item.src }} replaced.
// Other Jinja stays. If the items are not written in the task, it returns only text. The items of `with_fileglob` are its
// patterns.
func expandItems(t *playbook.Task, text string) (texts []string) {
	loop := t.Loop()
	if !slices.Contains([]string{"loop", "with_list", "with_items", "with_fileglob"}, loop.Key) {
		return []string{text}
	}
	for _, item := range listTerms(parse.Target(loop.Value)) {
		texts = append(texts, output().ReplaceAllStringFunc(text, func(found string) string {
			code, _ := wholeExpression(found)
			if n := findInItem(item, nameItem(t), code); n != nil && n.Kind == yaml.ScalarNode {
				return n.Value
			}
			return found
		}))
	}
	return texts
}

// findInItem returns the part of item that code selects, or nil. variable is the name of the loop variable.
func findInItem(item *yaml.Node, variable, code string) *yaml.Node {
	keys := strings.Split(quotedKey().ReplaceAllString(code, ".$1"), ".")
	if keys[0] != variable {
		return nil
	}
	item = parse.Target(item)
	for _, key := range keys[1:] {
		if item = parse.Lookup(item, key); item == nil {
			return nil
		}
	}
	return item
}
