package schema

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// TypeKeys are the keys of a type.yaml.
var TypeKeys = []model.Property{
	{Name: "description", Kind: model.Text},
	{Name: "example", Kind: model.Text},
	{Name: "edition", Kind: model.Count},
	{Name: "expressions", Kind: model.Choice, Choices: []string{"settle", "jinja"}},
	{Name: "directory", Kind: model.Line},
	{Name: "play", Kind: model.Bool},
	{Name: "handlers", Kind: model.Entries},
	{Name: "vars", Kind: model.Vars},
	{Name: "vars_from", Kind: model.Lines},
	{Name: "facts", Kind: model.AnyValue},
	{Name: "outputs", Kind: model.AnyMap},
	{Name: "check", Kind: model.AnyList},
	{Name: "checks", Kind: model.AnyValue},
	{Name: "parallel_checks", Kind: model.Bool},
	{Name: "alerts", Kind: model.AnyValue},
	{Name: "data", Kind: model.AnyMap},
	{Name: "defaults", Kind: model.Settings},
	{Name: "resources", Kind: model.Entries},
	{Name: "after", Kind: model.Lines},
	{Name: "before", Kind: model.Lines},
	{Name: "identity", Kind: model.Lines},
	{Name: "program", Kind: model.Line},
	{Name: "files", Kind: model.Lines},
	{Name: "maps", Kind: model.Choice, Choices: []string{"json", "lines"}},
	{Name: "needs", Kind: model.AnyMap},
	{Name: "run_as", Kind: model.Line},
	{Name: "owns", Kind: model.Lines},
	{Name: "prune", Kind: model.Bool},
	{Name: "auto_prune", Kind: model.Bool},
	{Name: "refresh", Kind: model.Bool},
	{Name: "undo", Kind: model.Bool},
	{Name: "lockout", Kind: model.Bool},
	{Name: "health", Kind: model.Bool},
	{Name: "get_many", Kind: model.Bool},
	{Name: "list", Kind: model.Bool},
}

// UnknownTypeKey returns the error message and suggestion for an unknown key in a type.yaml.
func UnknownTypeKey(word string) model.Advice {
	var words []string
	for _, p := range TypeKeys {
		words = append(words, p.Name)
	}
	suggestion := cmp.Or(entry.DidYouMean(Near(word, words, keySynonyms)), "a type has "+strings.Join(words, ", "))
	switch word {
	case "include":
		suggestion = "make a type of that file, and use it under resources"
	case "properties", "parameters":
		suggestion = "declare the properties under vars"
	}
	return model.Advice{Message: "unknown key " + quote(word), Suggestion: suggestion}
}

// Add registers a type that is defined by a folder.
func (t *Types) Add(v *Vocabulary) {
	t.ByName[v.Name] = v
	if !slices.Contains(t.Names, v.Name) {
		t.Names = append(t.Names, v.Name)
	}
}

// For returns the type's first property with the given purpose, or nil.
func (v *Vocabulary) For(purpose model.Purpose) *model.Property { return v.byPurpose[purpose] }

// IsCommand reports whether a resource's name can serve as its command, as with `exec`.
func (v *Vocabulary) IsCommand() bool { return v.For(model.ForCommand) != nil }

// Enforced returns the properties that are required, preset or secret. Types defined by a folder enforce their `vars`
// themselves.
func (v *Vocabulary) Enforced() []*model.Property { return v.enforced }
