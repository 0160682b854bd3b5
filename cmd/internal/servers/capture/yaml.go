package capture

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// resource is a draft with its dependencies as they will be written.
type resource struct {
	model.Draft
	subscribe []string
}

// turnEdges chooses between `notify` and `subscribe`, so that deleting a paragraph (a group of related resources) leaves no
// dangling reference. A file normally notifies its service, but a service in a paragraph subscribes to files outside it.
func turnEdges(drafts []model.Draft) []resource {
	all, index := make([]resource, len(drafts)), map[string]int{}
	for i, d := range drafts {
		all[i].Draft, index[d.String()] = d, i
	}
	isNotified := map[string]bool{}
	for i, d := range drafts {
		all[i].Notify = nil
		for _, id := range d.Notify {
			at, isNew := index[id]
			isNotified[id] = true
			if isNew && all[at].Paragraph != "" && all[at].Paragraph != d.Paragraph {
				all[at].subscribe = append(all[at].subscribe, d.String())
			} else {
				all[i].Notify = append(all[i].Notify, id)
			}
		}
	}
	return slices.DeleteFunc(all, func(r resource) bool { return r.For == "" && !isNotified[r.String()] })
}

// width is the maximum length of a map or list written on one line.
const width = 100

func newScalar(text string) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
	if slices.Contains([]string{"y", "n", "yes", "no", "on", "off"}, strings.ToLower(text)) {
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

// newText returns a scalar for a captured string, escaped so that it is not evaluated as an expression.
func newText(text string) *yaml.Node { return newScalar(value.Escape(text)) }

func newMap(content ...*yaml.Node) *yaml.Node {
	return &yaml.Node{Kind: yaml.MappingNode, Content: content}
}

func put(m *yaml.Node, key string, v *yaml.Node) { m.Content = append(m.Content, newScalar(key), v) }

func newTrue() *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: "true"} }

func measure(n *yaml.Node) int {
	size := len(n.Value) + 2
	for _, under := range n.Content {
		size += measure(under)
	}
	return size
}

// fold puts a short map or list on one line. `ssh_keys` always gets one line per key, because deleting the whole property
// revokes no key.
func fold(n *yaml.Node, used int) *yaml.Node {
	n.Style = 0
	if keys := parse.Lookup(n, "ssh_keys"); keys != nil {
		keys.Style = 0
		return n
	}
	if used+measure(n) <= width {
		n.Style = yaml.FlowStyle
	}
	return n
}

// fromJSON converts JSON to a YAML node, calling text for each string.
func fromJSON(data json.RawMessage, text func(string) *yaml.Node) (*yaml.Node, error) {
	var doc yaml.Node
	if yaml.Unmarshal(data, &doc) != nil || len(doc.Content) != 1 {
		return nil, errors.New("its value cannot be written as YAML") // the parser's error may quote a secret
	}
	var restyle func(n *yaml.Node) *yaml.Node
	restyle = func(n *yaml.Node) *yaml.Node {
		for i, under := range n.Content {
			n.Content[i] = restyle(under)
		}
		if n.Tag == "!!str" {
			return text(n.Value)
		}
		return fold(n, 0)
	}
	return restyle(doc.Content[0]), nil
}

func encode(n *yaml.Node) []byte {
	var b bytes.Buffer
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	_ = e.Encode(n) // cannot fail for valid nodes and a buffer
	return b.Bytes()
}

func encodeComment(text string) string {
	if text == "" {
		return ""
	}
	return "  # " + strings.Trim(strconv.Quote(text), `"`) + "\n" // quoted, so that a newline cannot end the comment
}

// encodeParagraph formats a group of related resources as items of `resources`. Groups share no lines, so each can be
// deleted on its own.
func (w *writer) encodeParagraph(resources []resource, secrets *yaml.Node) (string, error) {
	sections, heading := &yaml.Node{Kind: yaml.SequenceNode}, encodeComment(resources[0].Paragraph)
	var section *yaml.Node
	for i, r := range resources {
		properties, err := w.describe(r, secrets)
		if err != nil {
			return "", fmt.Errorf("%s: %w", r.Ref, err)
		}
		if i == 0 || r.Type != resources[i-1].Type {
			section = &yaml.Node{Kind: yaml.SequenceNode}
			sections.Content = append(sections.Content, newMap(newScalar(r.Type), section))
		}
		section.Content = append(section.Content, newMap(newText(r.Name), fold(properties, len(r.Name))))
		if r.NamedBy != nil {
			heading += encodeComment("the user or a key is also in " + strings.Join(r.NamedBy, ", "))
		}
	}
	return heading + strings.TrimPrefix(string(encode(newMap(newScalar("resources"), sections))), "resources:\n"), nil
}

// addSubject writes resources to captured/NAME.yaml. Their secrets go into a new encrypted file, so that later captures
// never need to decrypt one.
func (w *writer) addSubject(name string, resources []resource) error {
	secrets := newMap()
	var paragraphs []string
	for len(resources) > 0 {
		end := slices.IndexFunc(resources, func(r resource) bool { return r.Paragraph != resources[0].Paragraph })
		if end < 0 {
			end = len(resources)
		}
		paragraph, err := w.encodeParagraph(resources[:end], secrets)
		if err != nil {
			return err
		}
		paragraphs, resources = append(paragraphs, paragraph), resources[end:]
	}
	top := newMap()
	if secrets.Content != nil {
		variables, file := newMap(), "secrets/"+name+".yaml.age"
		for pair := range slices.Chunk(secrets.Content, 2) {
			put(variables, pair[0].Value, fold(newMap(newScalar("secret"), newTrue(), newScalar("required"), newTrue()), 0))
		}
		put(top, "vars", variables)
		put(top, "vars_from", newScalar("../"+file))
		err := w.createEncrypted(file, encode(secrets), model.CountNoun(len(secrets.Content)/2, "value"))
		if err != nil {
			return err
		}
	}
	put(top, "resources", &yaml.Node{Kind: yaml.ScalarNode})
	w.Manifests = append(w.Manifests, w.path("captured/"+name+".yaml"))
	return w.create("captured/"+name+".yaml", append(encode(top), strings.Join(paragraphs, "\n")...))
}

// describe returns the YAML properties of r. It also writes r's source file, and adds r's secret values to secrets.
func (w *writer) describe(r resource, secrets *yaml.Node) (*yaml.Node, error) {
	properties := newMap()
	if r.IsOwnable && w.Own {
		put(properties, "own", newTrue())
		w.Owned = append(w.Owned, r.String())
	} else if r.IsOwnable {
		w.unowned++
	}
	if r.Content != nil {
		source, err := w.addSource(r.Draft)
		if err != nil {
			return nil, err
		}
		put(properties, "source", newText("../"+source))
		if r.Content.Secret != "" {
			put(properties, "decrypt", newTrue())
		}
	}
	for _, s := range r.Settings {
		v, err := fromJSON(s.Value, newText)
		if err != nil {
			return nil, err
		}
		if s.IsSecret {
			name := findFree(toName(r.String()+" "+s.Key, "_"), "_", func(name string) bool { return slices.Contains(w.Variables, name) })
			v, _ = fromJSON(s.Value, newScalar) // variable files are not evaluated, so skip escaping
			put(secrets, name, v)
			w.Variables, v = append(w.Variables, name), newScalar("${var."+name+"}")
		}
		put(properties, s.Key, v)
	}
	putEdges(properties, "require", r.Require)
	putEdges(properties, "subscribe", r.subscribe)
	putEdges(properties, "notify", r.Notify)
	return properties, nil
}

func putEdges(properties *yaml.Node, key string, ids []string) {
	list := &yaml.Node{Kind: yaml.SequenceNode}
	for _, id := range ids {
		list.Content = append(list.Content, newText(id))
	}
	if len(ids) == 1 {
		put(properties, key, list.Content[0])
	} else if len(ids) > 1 {
		put(properties, key, fold(list, len(key)))
	}
}
