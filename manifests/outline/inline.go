package outline

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
)

// readInline returns the items of a task's `steps` that are commands, by their index. Such an item is a map with `command`. It
// returns false after reporting a mistake.
func (w walker) readInline(v *schema.Vocabulary, steps *yaml.Node) (commands map[int]Item, ok bool) {
	if steps == nil || steps.Kind != yaml.SequenceNode {
		return nil, true
	}
	for i, step := range steps.Content {
		if step = parse.Target(step); step.Kind != yaml.MappingNode {
			continue
		}
		if !w.checkInline(step) {
			return nil, false
		}
		command := w.readRecipe(v, newText(step, "command"), step)
		if command.Kind != Resource {
			return nil, false
		}
		commands = entry.Put(commands, i, command)
	}
	return commands, true
}

// checkInline reports a map in a list that is no command, or that has a property which needs a name.
func (w walker) checkInline(step *yaml.Node) (ok bool) {
	if parse.Lookup(step, "command") == nil {
		w.refuse(step, "an item of a list is the name of a task with its values, or a map with command",
			`write NAME VARIABLE=VALUE or {command: …}, and quote an item that contains ": "`)
		return false
	}
	for key, under := range parse.Pairs(step) {
		isUndone := key.Value == "undo" && under.Value != "skip" && under.Value != "false"
		if isUndone || slices.Contains(propertiesOfNamedTasks, key.Value) {
			w.refuse(key, "a command in a list has no lasting name, so it cannot have "+key.Value, "make it a task, and list its name")
			return false
		}
	}
	return true
}

// propertiesOfNamedTasks need a name, or store a record under it. The name of a command in a list changes with its position.
var propertiesOfNamedTasks = []string{"alias", "closes", "creates", "for_each", "generates", "inputs", "name", "pins", "steps", "vars"}

// WithProperty returns a copy of a task's properties in which key has the value n, or is missing if n is nil.
func WithProperty(properties *yaml.Node, key string, n *yaml.Node) *yaml.Node {
	edited := newNode(properties, yaml.MappingNode, "!!map")
	for name, under := range parse.Pairs(properties) {
		if name.Value != key {
			edited.Content = append(edited.Content, name, under)
		} else if n != nil {
			edited.Content = append(edited.Content, name, n)
		}
	}
	return edited
}
