package schema

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// CheckProperties are the keys of a check under checks.
var CheckProperties = slices.Concat([]model.Property{
	{Name: "command", Kind: model.CommandLine, Meaning: "a command that changes nothing, and exits 0 when all is well", Example: "curl -fsS http://localhost/health"},
	{Name: "tries", Kind: model.Count, Default: "1", Meaning: "number of attempts before the check counts as failed", Example: "3"},
	{Name: "try_sleep", Kind: model.Duration, Default: "1s", Meaning: "pause between attempts", Example: "5s"},
	{Name: "passes", Kind: model.Count, Default: "1", Meaning: "how many good answers in a row the check needs, at most 100", Example: "5"},
	{Name: "when", Kind: model.Condition, Meaning: "a condition that says which machines the check is for", Example: `host.family == "debian"`},
	{Name: "covers", Kind: model.Refs, Default: "the run, or the instance", Meaning: "what goes back when the check has become worse, with what that requires or subscribes to", Example: "service#nginx"},
	{Name: "undo", Kind: model.Bool, Default: "true", Meaning: "with false, the check undoes nothing; it still fails the run and holds removals back. Use that for a check of another host", Example: "false"},
	{Name: "patience", Kind: model.Duration, Default: "30s", Meaning: "how long settle keeps asking a check that has become worse, before it undoes", Example: "2m"},
	{Name: "sensitive", Kind: model.Bool, Default: "false", Meaning: "show neither the command nor its output", Example: "true"},
	{Name: "returns", Kind: model.Codes, Default: "[0]", Meaning: "exit codes with which the check passes", Example: "[0, 1]"},
}, slices.DeleteFunc(slices.Clone(FactProperties), func(p model.Property) bool {
	return !slices.Contains([]string{"user", "timeout", "provider", "shell", "cwd", "environment"}, p.Name)
}))

// NewCheckVocabulary returns the vocabulary of checks. It has the name of their key, which explain knows.
func NewCheckVocabulary(decode func(*model.Body) model.Spec) *Vocabulary {
	return newClosedVocabulary(&model.Type{Name: model.CheckType, Properties: CheckProperties, Decode: decode})
}

// describeChecks returns the schema of the key checks.
func describeChecks() object {
	check := list(describeKind(&CheckProperties[0]), closed(describeKeys(CheckProperties), "required", list("command")))
	return object{"type": list("object", "null"), "additionalProperties": object{"anyOf": check}}
}
