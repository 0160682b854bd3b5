package programs

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// toLines returns KEY=VALUE for each map entry. Non-scalar values are encoded as JSON.
func toLines(entries value.Map) []string {
	lines := make([]string, len(entries))
	for i, e := range entries {
		text, isScalar := value.Text(e.Value)
		if !isScalar && e.Value != nil {
			text = sortJSON(value.JSON(e.Value))
		}
		lines[i] = e.Key + "=" + text
	}
	return lines
}

// checkLines rejects a map that cannot be written unambiguously as KEY=VALUE lines.
func checkLines(b *model.Body, property string, v any) {
	entries, _ := v.(value.Map)
	for i, line := range toLines(entries) {
		switch key := entries[i].Key; {
		case key == "" || strings.Contains(key, "="):
			b.Refuse(property, fmt.Sprintf("the key %q is empty or contains =", key), "write each entry as KEY: VALUE")
		case strings.ContainsAny(line, "\r\n"):
			b.Refuse(property, fmt.Sprintf("the entry %q has several lines", key), "write it in one line")
		}
	}
}

// readLines parses a map that `get` printed, either as KEY=VALUE lines or as one JSON object.
func readLines(name string, items []string) ([]string, error) {
	var object map[string]any
	if len(items) == 1 && strings.HasPrefix(sortJSON(items[0]), "{") {
		d := json.NewDecoder(strings.NewReader(items[0]))
		d.UseNumber()
		_ = d.Decode(&object) // sortJSON validated it
		entries, _ := value.FromNative(readNumbers(object)).(value.Map)
		items = toLines(entries)
	}
	items = toSet(items)
	if slices.ContainsFunc(items, func(item string) bool { return !strings.Contains(item, "=") }) {
		return nil, fmt.Errorf("it printed an entry of %[1]s without a value: print %[1]s=KEY=VALUE", name)
	}
	return items, nil
}
