package schema

import "github.com/settle-cm/settle/model"

// FactProperties are the keys of an entry under `facts`.
var FactProperties = []model.Property{
	{Name: "command", Kind: model.CommandLine, Meaning: "a command that prints the value, and changes nothing", Example: "uname -n"},
	{Name: "file", Kind: model.Line, Path: true, Meaning: "a file of the machine that holds the value", Example: "/etc/machine-id"},
	{
		Name: "format", Kind: model.Choice, Choices: []string{"text", "lines", "json", "yaml", "result", "stat"}, Default: "text", Example: "lines",
		Meaning: "text is a string without the white space around it; lines is a list of the lines that are not empty; " +
			"result and stat are the maps that Ansible registers for a command and for a file",
	},
	{Name: "default", Kind: model.AnyValue, Meaning: "the value when the file or the program does not exist", Example: "none"},
	{Name: "require", Kind: model.Refs, Meaning: "read the fact after these resources have run", Example: "package#php"},
	{Name: "late", Kind: model.Bool, Default: "false", Meaning: "also wait for a required command with unchanged: true", Example: "true"},
	{Name: "prune", Kind: model.Bool, Default: "false", Meaning: "let pruning remove what depends on the fact, also after the fact has changed or left; only with command, and not while the fact has its default", Example: "true"},
	{Name: "secret", Kind: model.Bool, Default: "false", Meaning: "redact the value in all output", Example: "true"},
	{Name: "share", Kind: model.Bool, Default: "false", Meaning: "let other hosts read the value, which settle gather writes into the project", Example: "true"},
	{Name: "generate", Kind: model.Count, Meaning: "create a missing file with this many random letters and digits", Example: "32"},
	{Name: "owner", Kind: model.Line, Meaning: "the owner of a generated file", Example: "app"},
	{Name: "group", Kind: model.Line, Meaning: "the group of a generated file", Example: "app"},
	{Name: "mode", Kind: model.Line, Default: `"0600"`, Meaning: "the permissions of a generated file, in octal", Example: `"0640"`},
	{Name: "user", Kind: model.Line, Meaning: "run the command as this user", Example: "postgres"},
	{Name: "timeout", Kind: model.Duration, Default: "5m", Meaning: "limit for the command", Example: "10s"},
	{
		Name: "provider", Kind: model.Choice, Choices: []string{"posix", "shell"}, Default: "posix", Example: "shell",
		Meaning: "shell runs the command with bash, and stops at its first untested failure",
	},
	{
		Name: "shell", Kind: model.Lines, Default: "chosen from the text", Example: "[/bin/bash, -euo, pipefail, -c]",
		Meaning: "the program and options that run the text of the command; implies provider: shell",
	},
	{Name: "cwd", Kind: model.Line, Path: true, Meaning: "working directory of the command", Example: "/opt/app"},
	{Name: "environment", Kind: model.Environment, Meaning: "environment variables for the command", Example: "{LC_ALL: C}"},
	{Name: "returns", Kind: model.Codes, Default: "[0]", Meaning: "exit codes with which the output of the command is the value", Example: "[0, 1]"},
}

// NewFactVocabulary returns the allowed properties of an entry under `facts`, which are exactly FactProperties.
func NewFactVocabulary(decode func(*model.Body) model.Spec) *Vocabulary {
	return newClosedVocabulary(&model.Type{Name: model.FactType, Properties: FactProperties, Decode: decode})
}

// newClosedVocabulary returns a Vocabulary with only t's own properties, without model.Common.
func newClosedVocabulary(t *model.Type) *Vocabulary {
	v := &Vocabulary{Type: t, ByName: make(map[string]*model.Property, len(t.Properties)), Environments: []string{"environment"}}
	for i := range t.Properties {
		v.ByName[t.Properties[i].Name], v.Words = &t.Properties[i], append(v.Words, t.Properties[i].Name)
	}
	return v
}

// FactName is the pattern for the name of a fact.
const FactName = `^[A-Za-z_][A-Za-z0-9_]*$`

// describeFacts returns the JSON Schema for `facts`.
func describeFacts() object {
	return object{
		"type": list("object", "null"), "propertyNames": object{"pattern": FactName},
		"additionalProperties": closed(describeKeys(FactProperties)),
	}
}
