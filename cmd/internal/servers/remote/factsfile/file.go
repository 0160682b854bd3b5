// Package factsfile reads and encodes the facts file, such as hosts.facts.yaml, which caches the facts that hosts read from
// each other. Only `settle gather` writes it. The file has one section for each manifest that uses the inventory.
//
// The packages operator and payload use it. Start at Open for reading, and at Survey for gathering.
package factsfile

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/providers/bounded"
)

const header = "# Facts that the hosts read of each other, by manifest and host. settle gather writes this file: review it, and commit it."

// Values maps a host and a fact name to the JSON-encoded value.
type Values map[string]map[string]string

// Get returns the value of fact, or "" if it is missing.
func (v Values) Get(fact manifests.PeerFact) string { return v[fact.Host][fact.Name] }

// Set adds or replaces a value.
func (v Values) Set(fact manifests.PeerFact, text string) {
	if v[fact.Host] == nil {
		v[fact.Host] = map[string]string{}
	}
	v[fact.Host][fact.Name] = text
}

// List returns the facts, sorted by host and name.
func (v Values) List() (list []manifests.PeerFact) {
	for _, host := range slices.Sorted(maps.Keys(v)) {
		for _, name := range slices.Sorted(maps.Keys(v[host])) {
			list = append(list, manifests.PeerFact{Host: host, Name: name})
		}
	}
	return list
}

// File is a facts file, opened for one manifest. A missing file has no values.
type File struct {
	Path     string // "" if there is no inventory file
	Values   Values // this manifest's section
	Problems model.Problems
	Former   string // the manifest's previous name, if Values came from that section
	IsOurs   bool   // written by settle, not an unrelated file of the same name

	section  string
	sections map[string]Values
}

// Open reads the facts file for the given inventory sources. name is the manifest's `name`, the result of LabelStage,
// or "".
func Open(sources []string, manifest, name string) *File {
	f := &File{Path: Locate(sources), Values: Values{}, section: name, sections: map[string]Values{}}
	if f.Path == "" {
		return f
	}
	if name == "" {
		f.section = relate(filepath.Dir(f.Path), manifest)
	}
	text, err := bounded.ReadFile(f.Path, bounded.Text)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		f.Problems = model.Problems{{File: f.Path, Advice: model.AdviceOf(model.WithoutPath(err))}}
	default:
		f.IsOurs = hosts.IsGathered(text)
		f.sections, f.Problems = decode(f.Path, text)
		maps.Copy(f.Values, f.sections[f.section])
	}
	return f
}

// Inherit loads the values stored under the manifest's previous name, if the current name has none. Encode then drops the
// old section.
func (f *File) Inherit(former string) *File {
	if values := f.sections[former]; len(values) > 0 && len(f.Values) == 0 {
		maps.Copy(f.Values, values)
		f.Former = former
	}
	return f
}

// stageSeparator stands between the two names in a section's label.
const stageSeparator = " as "

// LabelStage returns the label of one stage's section, such as "shop-${var.stage} as shop-test". name is the manifest's
// unevaluated `name`, and stage is its value, or "" if all stages have one section.
func LabelStage(name, stage string) string {
	if stage == "" {
		return name
	}
	return name + stageSeparator + stage
}

// HasStages reports whether the file has a section for any stage of name.
func (f *File) HasStages(name string) bool {
	for label := range f.sections {
		if strings.HasPrefix(label, name+stageSeparator) {
			return true
		}
	}
	return false
}

// IsForeign reports whether the file has content that settle has not written.
func (f *File) IsForeign() bool { return !f.IsOurs && len(f.sections) > 0 }

// Locate returns the path of the facts file, which is next to the first inventory source and named after all sources. It
// returns "" if there are no sources, or one is missing or a pipe.
func Locate(sources []string) string {
	var dir string
	var names []string
	for _, source := range followConfig(sources) {
		info, err := os.Stat(source)
		if err != nil || !info.IsDir() && !info.Mode().IsRegular() {
			return ""
		}
		if dir == "" {
			dir = filepath.Join(source, "..")
		}
		name := strings.TrimSuffix(relate(dir, source), ".yaml")
		names = append(names, strings.NewReplacer("../", "", "/", "-").Replace(name))
	}
	if names == nil {
		return ""
	}
	return filepath.Join(dir, strings.Join(names, "+")+hosts.FactsEnding)
}

// followConfig replaces each ansible.cfg in sources with the inventories it lists.
func followConfig(sources []string) (list []string) {
	for _, source := range sources {
		if !ansiblecfg.IsConfig(source) {
			list = append(list, source)
			continue
		}
		config, _ := ansiblecfg.Read(source) // the error is reported when the inventory is read
		list = append(list, config.Inventory...)
	}
	return list
}

// relate returns the path of file relative to dir.
func relate(dir, file string) string {
	dir, _ = filepath.Abs(dir)
	file, _ = filepath.Abs(file)
	name, _ := filepath.Rel(dir, file)
	return filepath.ToSlash(name)
}

// Encode returns the file's content with this manifest's section replaced by values.
func (f *File) Encode(values Values) ([]byte, error) {
	sections := maps.Clone(f.sections)
	delete(sections, f.Former)
	sections[f.section] = values
	var all value.Map
	for _, section := range slices.Sorted(maps.Keys(sections)) {
		byHost, err := sections[section].toMap()
		if err != nil {
			return nil, err
		}
		if len(byHost) > 0 {
			all = append(all, value.Entry{Key: section, Value: byHost})
		}
	}
	text := bytes.NewBufferString(header + "\n")
	encoder := yaml.NewEncoder(text)
	encoder.SetIndent(2)
	if err := errors.Join(encoder.Encode(toNode(all)), encoder.Close()); err != nil {
		return nil, err
	}
	if _, problems := decode(f.Path, text.Bytes()); len(problems) > 0 { // a file over a size limit would break every run
		return nil, errors.New(problems[0].Message)
	}
	return text.Bytes(), nil
}

func (v Values) toMap() (byHost value.Map, err error) {
	for _, host := range slices.Sorted(maps.Keys(v)) {
		var facts value.Map
		for _, name := range slices.Sorted(maps.Keys(v[host])) {
			parsed, err := parseJSON(v[host][name])
			if err != nil {
				return nil, err
			}
			facts = append(facts, value.Entry{Key: name, Value: parsed})
		}
		byHost = append(byHost, value.Entry{Key: host, Value: facts})
	}
	return byHost, nil
}

func parseJSON(text string) (any, error) { return outside.ParseFact(text, "json", &budget.Budget{}) }

// toNode converts v to YAML. String values are quoted, to keep their type and make control characters visible.
func toNode(v any) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode}
	switch v := v.(type) {
	case value.Map:
		n.Kind = yaml.MappingNode
		for _, e := range v {
			key := toNode(e.Key)
			if plainKey().MatchString(e.Key) && !value.MayBeTyped(e.Key) {
				key.Style = 0
			}
			n.Content = append(n.Content, key, toNode(e.Value))
		}
	case []any:
		n.Kind = yaml.SequenceNode
		for _, item := range v {
			n.Content = append(n.Content, toNode(item))
		}
	case int, bool, value.Null:
		n.Value = value.JSON(v)
	default:
		n.Value, _ = value.Text(v)
		n.Tag, n.Style = "!!str", yaml.DoubleQuotedStyle
	}
	return n
}

var plainKey = model.Pattern(`^[A-Za-z_][\w.#/-]*$`)
