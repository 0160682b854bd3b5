package schema

import "github.com/settle-cm/settle/model"

var recipesKey = model.Property{
	Name: "tasks", Kind: model.AnyValue, Meaning: "commands that settle task runs by name, and that an apply leaves alone",
	More: `A map from names to tasks. Each task is an exec with provider: shell and on_request: true. ` +
		`A string is its command, a list its steps, and a map has the properties of an exec. ` +
		`A map with require and no command is a group. The comment line above a name is the default description.

A task runs its require in the listed order. It splits a literal string under arguments into words; ` +
		`a single ${…} stays one word, unless its value is a list. ` +
		`A task cannot have subscribe, notify, refreshonly or on_request. See settle help tasks.`,
	Example: "{test: go test ./..., build: {command: go build, require: test}}",
}

// describeRecipes returns the schema of the key `tasks`.
func describeRecipes() object {
	refused := object{"enum": list("subscribe", "notify", "refreshonly", "on_request")}
	long := object{"type": "object", "allOf": list(ref("exec.properties")), "propertyNames": object{"not": refused}}
	steps := object{"type": "array", "items": ref("text"), "minItems": 1}
	return object{
		"type": list("object", "null"), "propertyNames": object{"pattern": oneLine, "not": object{"const": Reserved}},
		"additionalProperties": object{"anyOf": list(ref("command"), steps, long)},
	}
}
