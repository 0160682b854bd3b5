package decode

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// sumCheck returns model.Check.Sum for a body that its type has decoded.
func sumCheck(v *schema.Vocabulary, body *model.Body) string {
	var all []byte
	for _, name := range slices.Sorted(maps.Keys(body.Values)) {
		all = fmt.Appendf(all, "%s %q\n", name, spellValue(v.ByName[name].Kind, body.Values[name]))
	}
	sum := sha256.Sum256(all)
	return hex.EncodeToString(sum[:])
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
