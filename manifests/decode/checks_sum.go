package decode

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/outline"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// sumCheck returns model.Check.Sum for a body that its type has decoded.
func sumCheck(item outline.Item, body *model.Body, uses []model.ValueUse, secrets []string) string {
	steady := slices.DeleteFunc(slices.Clone(uses), func(use model.ValueUse) bool { return mayChangeByItself(use, secrets) })
	var all []byte
	if len(steady) < len(uses) {
		all = spellWritten(item.Properties, steady)
	} else {
		for _, name := range slices.Sorted(maps.Keys(body.Values)) {
			all = fmt.Appendf(all, "%s %q\n", name, spellValue(item.Type.ByName[name].Kind, body.Values[name]))
		}
	}
	sum := sha256.Sum256(all)
	return hex.EncodeToString(sum[:])
}

var readsMachine = model.Pattern(`\b(host|env)\.`)

// mayChangeByItself reports whether a value is a secret, a fact or of the environment. A token that is new in
// each run must not look like an edit of its check: that would end a hold each time.
func mayChangeByItself(use model.ValueUse, secrets []string) bool {
	isInValue := func(secret string) bool { return strings.Contains(use.Value, secret) }
	isCut := strings.HasSuffix(use.Value, "…") // it may be the beginning of a long token
	return isCut || slices.ContainsFunc(secrets, isInValue) || readsMachine().MatchString(use.Expression)
}

// spellWritten returns the texts of a check with its expressions, and the values of some of these.
func spellWritten(n *yaml.Node, uses []model.ValueUse) (text []byte) {
	for open := []*yaml.Node{n}; len(open) > 0; open = open[1:] {
		node := parse.Target(open[0])
		text = fmt.Appendf(text, "%q %d\n", node.Value, len(node.Content))
		open = append(open, node.Content...)
	}
	for _, use := range uses {
		text = fmt.Appendf(text, "%q %q\n", use.Expression, use.Value)
	}
	return text
}

// spellValue returns the texts of a value. They do not depend on how YAML writes the value.
func spellValue(kind model.Kind, v model.Value) (texts []string) {
	switch {
	case kind == model.Duration:
		return []string{v.Duration.String()}
	case kind == model.Environment, kind == model.TextMap:
		for _, p := range v.Pairs {
			texts = append(texts, p.Key+"="+p.Value.Text)
		}
		slices.Sort(texts)
	case v.Shape == model.List:
		for _, item := range v.Items {
			texts = append(texts, item.Text)
		}
	case kind == model.CommandLine && v.Placeholders.Each() != nil:
		quote := func(p model.Placeholder) string { return strconv.Quote(p.Text) }
		return []string{strings.TrimSpace(model.Fill(v.Text, v.Placeholders.Each(), quote))}
	case kind == model.CommandLine, kind == model.Condition:
		return []string{strings.TrimSpace(v.Text)}
	default:
		return []string{v.Text}
	}
	return texts
}
