package schema

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// CheckProperties are the keys of a health check under `checks`.
var CheckProperties = slices.Concat([]model.Property{
	{Name: "command", Kind: model.CommandLine, Meaning: "a command that changes nothing, and exits 0 when all is well", Example: "pg_isready -q"},
	{Name: "url", Kind: model.Line, Meaning: "in place of command: a URL that settle requests, following redirects", Example: "http://localhost/health"},
	{Name: "status", Kind: model.AnyValue, Default: "any 2xx", Meaning: "the HTTP status with which the check passes, or a list of them; a listed redirect is not followed", Example: "[200, 401]"},
	{Name: "contains", Kind: model.Text, Meaning: "a text that the first MiB of the answer must contain", Example: "Welcome"},
	{Name: "header", Kind: model.TextMap, Meaning: "headers of the request; they do not follow a redirect to another host", Example: "{Accept: application/json}"},
	{Name: "ca", Kind: model.Line, Path: true, Default: "the authorities of the machine", Meaning: "a PEM file with the only certificates to trust: a CA's, or the server's own", Example: "/etc/ssl/certs/shop.crt"},
	{Name: "address", Kind: model.Line, Meaning: "connect to this IP address or name, with an optional port, whatever host the URL or a redirect names", Example: "127.0.0.1"},
	{Name: "timeout", Kind: model.Duration, Default: "10s for a URL, 5m for a command", Meaning: "limit for one answer, including its redirects", Example: "30s"},
	{Name: "tries", Kind: model.Count, Default: "1", Meaning: "number of attempts before the check counts as failed", Example: "3"},
	{Name: "try_sleep", Kind: model.Duration, Default: "1s", Meaning: "pause between attempts", Example: "5s"},
	{Name: "passes", Kind: model.Count, Default: "1", Meaning: "how many good answers in a row the check needs, at most 100", Example: "5"},
	{Name: "when", Kind: model.Condition, Meaning: "a condition that says which machines the check is for", Example: `host.family == "debian"`},
	{Name: "covers", Kind: model.Refs, Default: "the run, or the instance", Meaning: "the resources to roll back, with their dependencies, if the run breaks the check; all is the whole run", Example: "service#nginx"},
	{Name: "undo", Kind: model.Bool, Default: "true", Meaning: "with false, the check undoes nothing; it still fails the run and holds removals back. Use that for a check of another host", Example: "false"},
	{Name: "patience", Kind: model.Duration, Default: "30s", Meaning: "how long settle retries a check that the run has broken, before it rolls back. If you set it, settle retries after each run with a change, even if the check did not pass before", Example: "2m"},
	{Name: "sensitive", Kind: model.Bool, Default: "false", Meaning: "show neither the command, its output nor the URL", Example: "true"},
	{Name: "returns", Kind: model.Codes, Default: "[0]", Meaning: "exit codes with which the check passes", Example: "[0, 1]"},
}, slices.DeleteFunc(slices.Clone(FactProperties), func(p model.Property) bool {
	return !slices.Contains([]string{"user", "provider", "shell", "cwd", "environment"}, p.Name)
}))

// AlertProperties are the keys of an entry under `alerts`: CheckProperties without the keys that only affect a run, plus
// `for` and `apply`.
var AlertProperties = listAlertProperties()

func listAlertProperties() []model.Property {
	list := make([]model.Property, 0, len(CheckProperties))
	for _, p := range CheckProperties {
		p.Meaning = strings.ReplaceAll(p.Meaning, "the check", "the alert")
		switch p.Name {
		case "undo", "patience", "sensitive":
			continue
		case "timeout":
			p.Default, p.Meaning = "10s for a URL, 1m for a command", "limit for one answer. All attempts together have one minute"
		case "covers":
			p.Default, p.Meaning = "none, or the instance", "the resources that explain a failure while they are down; it is then no further fault"
		}
		list = append(list, p)
	}
	return append(list,
		model.Property{Name: "for", Kind: model.Duration, Default: "0s", Meaning: "how long the alert has to fail before that is a fault", Example: "30m"},
		model.Property{Name: "apply", Kind: model.Bool, Default: "false", Meaning: "with true, each apply also runs the alert at its end; a failure is reported as unmet, and the apply exits 1", Example: "true"})
}

// QuestionKey describes one of the top-level keys `checks` and `alerts`, whose entries are health checks.
type QuestionKey struct {
	Name, Prefix string // the ids of the entries start with Prefix
	Noun         string // what messages call an entry, such as "a check"
	Properties   []model.Property
}

// QuestionKeys describes `checks` and `alerts`.
var QuestionKeys = []QuestionKey{
	{model.CheckType, model.CheckPrefix, "a check", CheckProperties},
	{model.AlertType, model.AlertPrefix, "an alert", AlertProperties},
}

// NewVocabulary returns the allowed properties of k's entries. The vocabulary is named after the key, which `settle
// explain` accepts.
func (k QuestionKey) NewVocabulary(decode func(*model.Body) model.Spec) *Vocabulary {
	return newClosedVocabulary(&model.Type{Name: k.Name, Properties: k.Properties, Decode: decode})
}

// The properties that are valid only for URL health checks, or only for command health checks.
var (
	PropertiesOfURLChecks     = []string{"status", "contains", "header", "ca", "address"}
	PropertiesOfCommandChecks = []string{"returns", "user", "provider", "shell", "cwd", "environment"}
)

// describeChecks returns the JSON Schema for `checks` or `alerts`.
func describeChecks(table []model.Property) object {
	without := func(other string, its []string) object {
		properties := describeKeys(table)
		if Find(table, "undo") != nil { // only `checks` has `undo` and accepts `covers: all`
			properties["covers"] = withText(object{"anyOf": list(object{"const": "all"}, oneOrList("ref"))}, Find(table, "covers").Meaning)
		}
		for _, name := range append([]string{other}, its...) {
			delete(properties, name)
		}
		return properties
	}
	ofURL := without("command", PropertiesOfCommandChecks)
	status := orExpression(object{"type": "integer", "minimum": 200, "maximum": 599})
	ofURL["status"] = withText(object{"anyOf": list(status, object{"type": "array", "items": status, "minItems": 1})},
		Find(table, "status").Meaning)
	check := list(
		describeKind(&CheckProperties[0]),
		closed(without("url", PropertiesOfURLChecks), "required", list("command")),
		closed(ofURL, "required", list("url")),
	)
	return object{"type": list("object", "null"), "additionalProperties": object{"anyOf": check}}
}
