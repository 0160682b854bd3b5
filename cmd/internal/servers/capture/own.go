package capture

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

const pruneKey = "prune: {max: 10} # deleting a resource removes its object, if it has own: true or settle has created it"

// finishOwning applies --own to an existing project, and adds notes about the resources marked `own: true`.
func (w *writer) finishOwning(isNew bool, ownable map[string][]string) {
	if !w.Own {
		return
	}
	if isNew && len(w.Manifests) > 0 {
		w.Notes = append(w.Notes, w.Manifest+" has prune: {max: 10}")
	}
	if !isNew {
		if err := w.handOver(ownable); err != nil {
			w.LeftOut = append(w.LeftOut, model.Remark{ID: "the change of --own", Reason: err.Error()})
		}
	}
	if len(w.Owned) > 0 {
		w.Notes = append(w.Notes, "wrote own: true for "+model.CountNoun(len(w.Owned), "resource")+". Apply once; after that, deleting such a resource removes its object from the machine")
	}
}

// handOver adds `prune` to an existing manifest and `own: true` to previously captured resources. On error it changes
// nothing.
func (w *writer) handOver(ownable map[string][]string) error {
	texts, owned := map[string]string{}, []string{}
	for _, base := range slices.Sorted(maps.Keys(ownable)) {
		name := w.path("captured/" + path.Base(base))
		former, err := bounded.ReadFile(name, bounded.Text)
		if err != nil {
			return err
		}
		text, marked, missed := addOwn(string(former), ownable[base])
		texts[name], owned = text, append(owned, marked...)
		for _, id := range missed {
			w.LeftOut = append(w.LeftOut, model.Remark{ID: "own of " + id, Reason: "its entry in " + name + " is not as a capture writes it: add own: true by hand"})
		}
	}
	former, err := bounded.ReadFile(w.Manifest, bounded.Text)
	if err != nil {
		return err
	}
	text, note := addPrune(string(former))
	texts[w.Manifest] = text
	err = w.rewrite(texts)
	if err != nil {
		return err
	}
	w.Owned = append(w.Owned, owned...)
	if len(owned) > 0 {
		w.Notes = append(w.Notes, "added own: true to "+strings.Join(owned, ", ")+"; write own: false for an object that has to stay")
	}
	if w.IsOfSite && w.hasRewritten {
		w.Notes = append(w.Notes, "only "+w.Host+" was examined, but prune applies to all hosts, and own to each host that includes the resource")
	}
	if note != "" {
		w.Notes = append(w.Notes, w.Manifest+note)
	}
	return nil
}

// rewrite overwrites the given files. It restores them if a write fails or the manifest no longer loads.
func (w *writer) rewrite(texts map[string]string) (err error) {
	wasValid, formers := w.Validate() == nil, map[string][]byte{}
	for name, text := range texts {
		former, failure := bounded.ReadFile(name, bounded.Text)
		if failure == nil && string(former) != text {
			formers[name], failure = former, overwrite(name, []byte(text))
		}
		err = errors.Join(err, failure)
	}
	if err == nil && wasValid {
		if problem := w.Validate(); problem != nil {
			err = fmt.Errorf("the manifest would not load: %w", problem)
		}
	}
	if err == nil {
		w.hasRewritten = len(formers) > 0
		return nil
	}
	for name, former := range formers {
		err = errors.Join(err, overwrite(name, former))
	}
	return err
}

// parseTop returns the root node of text, or an empty node if text is not valid YAML.
func parseTop(text string) *yaml.Node {
	var doc yaml.Node
	if yaml.Unmarshal([]byte(text), &doc) != nil || len(doc.Content) != 1 {
		return &yaml.Node{}
	}
	return doc.Content[0]
}

// listPairs returns the keys and values of a map, or of the maps in a list.
func listPairs(n *yaml.Node) (pairs [][]*yaml.Node) {
	if n.Kind == yaml.MappingNode {
		return slices.Collect(slices.Chunk(n.Content, 2))
	}
	for _, item := range n.Content {
		pairs = append(pairs, listPairs(item)...)
	}
	return pairs
}

// lookUp returns the value of key in n, or an empty node.
func lookUp(n *yaml.Node, key string) *yaml.Node {
	for _, pair := range listPairs(n) {
		if pair[0].Value == key {
			return pair[1]
		}
	}
	return &yaml.Node{}
}

// insertPair inserts pair ("KEY: VALUE") into text at the position of at, or just inside the brace if at is a flow-style
// map.
func insertPair(text string, at *yaml.Node, pair string) string {
	body := strings.TrimPrefix(text, "\ufeff")
	lines := strings.SplitAfter(body, "\n")
	if at.Line > len(lines) || at.Column > len([]rune(lines[at.Line-1])) { // YAML counts line breaks other than \n too
		return text
	}
	line, column := []rune(lines[at.Line-1]), at.Column-1
	switch {
	case at.Style != yaml.FlowStyle && strings.Contains(text, "\r\n"):
		pair += "\r\n" + strings.Repeat(" ", column)
	case at.Style != yaml.FlowStyle:
		pair += "\n" + strings.Repeat(" ", column)
	case at.Content != nil:
		pair, column = pair+", ", column+1
	default:
		column++
	}
	lines[at.Line-1] = string(line[:column]) + pair + string(line[column:])
	return strings.TrimSuffix(text, body) + strings.Join(lines, "")
}

// addPrune adds `prune` to the manifest text. note, if not empty, is a message to print after the manifest's path.
func addPrune(text string) (changed, note string) {
	top := parseTop(text)
	switch prune := lookUp(top, "prune"); {
	case prune.Value == "false":
		return text, " has prune: false, so only an apply with --prune removes anything"
	case !prune.IsZero():
		return text, ""
	}
	for i, key := range top.Content {
		if i%2 == 0 && (key.Value == "include" || key.Value == "resources") {
			changed = insertPair(text, key, pruneKey)
			top.Content = slices.Insert(top.Content, i, parseTop(pruneKey).Content...)
			break
		}
	}
	if changed == "" || flatten(parseTop(changed)) != flatten(top) {
		return text, " has no place for a key: add prune: {max: 10} by hand"
	}
	return changed, " now has prune: {max: 10}, which also removes what has left the manifest earlier: read settle plan"
}

// addOwn inserts `own: true` into the given resources, and verifies by parsing that nothing else changed. It skips
// resources that already have `own`, `keep: true` or `ensure: absent`.
func addOwn(text string, ids []string) (changed string, marked, missed []string) {
	top := parseTop(text)
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		properties := findEntry(top, id)
		if !lookUp(properties, "own").IsZero() || lookUp(properties, "keep").Value == "true" || lookUp(properties, "ensure").Value == "absent" {
			continue
		}
		if properties.Kind != yaml.MappingNode {
			missed = append(missed, id)
			continue
		}
		candidate := insertPair(text, properties, "own: true")
		properties.Content = slices.Insert(properties.Content, 0, newScalar("own"), newTrue())
		if next := parseTop(candidate); flatten(next) == flatten(top) {
			text, top, marked = candidate, next, append(marked, id)
		} else {
			properties.Content, missed = properties.Content[2:], append(missed, id)
		}
	}
	return text, marked, missed
}

// findEntry returns the properties of a resource, or an empty node.
func findEntry(top *yaml.Node, id string) *yaml.Node {
	typeName, name, _ := strings.Cut(id, "#")
	for _, section := range listPairs(lookUp(top, "resources")) {
		if properties := lookUp(section[1], newText(name).Value); section[0].Value == typeName && !properties.IsZero() {
			return properties
		}
	}
	return &yaml.Node{}
}
