package schema

import (
	"maps"

	"github.com/settle-cm/settle/model"
)

var recipesKey = model.Property{
	Name: "tasks", Kind: model.AnyValue, Meaning: "commands that settle task runs by name, and that an apply leaves alone",
	More: `A map from names to tasks. Each task is an exec with provider: shell and on_request: true. ` +
		`A string is its command, a list its steps, and a map has the properties of an exec. ` +
		`A map with require and no command is a group. The comment line above a name is the default description.

The vars of a task are its parameters. They are declared like the manifest's, and one without a default is required, ` +
		`unless it has required: false. They are visible only in that task and in the commands of its list. ` +
		`An item of require or of a list passes values as the command line does: build os=darwin. An inserted value stays one word.

Each set of values is a task of its own, named like build os=darwin, without the values that equal their default. ` +
		`The name has *** in place of a secret. Under covers, pins and before, the name of a task stands for all its calls. ` +
		`A pattern matches no call with values, and is refused if it matches a task with a required variable. ` +
		`An opener or a closer cannot have vars.

For a task with generates, the state keeps the last 100 calls that the manifest does not name. A hold refuses only the values of its own call, ` +
		`whatever the secrets among them are. Once another call has succeeded, settle status and settle check do not report that hold.

Before each step, settle task reads changed templates, variable files and results of files() again. If the new text is invalid, the call stops. A file that a step has deleted keeps its text. The manifest, its includes, dotenv and --var-file are read once for the whole call.

A task takes the defaults of its file, and is ordered after the resources of that file. It runs the tasks that a pattern under its require matches. ` +
		`Its before runs nothing, and only sets the order if one name of the call selects both commands. ` +
		`A dependency without guards or inputs runs a second time in a call only for a refresh, for a fact that has changed, ` +
		`or between an opener and its closer. A task with closes is not on request.

An item of a list can be a map with command. Reports call it like dist (3). ` +
		`That name changes with its position, so it cannot have inputs, generates, creates, pins or an undo command, ` +
		`nor alias, closes, for_each, name, steps or vars.

A task runs its require in the listed order. It splits a literal string under arguments into words; ` +
		`a single ${…} stays one word, unless its value is a list. ` +
		`A task cannot have subscribe, notify, refreshonly or on_request. See settle help tasks.`,
	Example: "{test: go test ./..., build: {command: go build, require: test}}",
}

// describeRecipes returns the schema of the key `tasks`.
func describeRecipes() object {
	refused := object{"enum": list("subscribe", "notify", "refreshonly", "on_request")}
	long := object{"type": "object", "allOf": list(ref("task.properties")), "propertyNames": object{"not": refused}}
	steps := describeTaskList()
	return object{
		"type": list("object", "null"), "propertyNames": object{"pattern": oneLine, "not": object{"const": Reserved}},
		"additionalProperties": object{"anyOf": list(ref("command"), steps, long)},
	}
}

// describeTaskList returns the schema of a task's `steps`.
func describeTaskList() object {
	command := object{"type": "object", "allOf": list(ref("exec.properties")), "required": list("command")}
	return object{"type": "array", "items": object{"anyOf": list(ref("text"), command)}, "minItems": 1}
}

// describeTask returns the schema of a task that is a map. properties has the schemas of the properties of an exec.
func describeTask(properties object) object {
	properties = maps.Clone(properties)
	properties["vars"] = withText(describeVars(), "the parameters of the task; one without a default is required")
	properties["steps"] = object{"anyOf": list(properties["steps"], describeTaskList())}
	return closed(properties)
}

// describeNamespaces returns the schema of a map from names to includes. file is the schema of one include.
func describeNamespaces(file object) object {
	name := object{"pattern": "^[A-Za-z0-9_-]+$", "not": object{"enum": list("file", "vars", "when", "for_each")}}
	return object{"type": "object", "minProperties": 1, "propertyNames": name, "additionalProperties": file}
}
