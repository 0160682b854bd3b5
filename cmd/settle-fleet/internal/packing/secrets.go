package packing

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/remote/bundle"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/model"
)

// editionBeyondTypes is the first edition that a settle with types may lack: each one reads 1 and 2.
const editionBeyondTypes = 3

// OwnKey is a file with which the operator signs or connects.
type OwnKey struct{ Path, Role string }

// checkKeys refuses the operator's keys, also copies of them, and warns of other keys.
func (c *checker) checkKeys() error {
	for _, key := range c.OwnKeys {
		if name := c.findCopy(key.Path); name != "" {
			return fmt.Errorf("%q is %s, and every machine would get it: move it out of the directory, or name it in %s", name, key.Role, bundle.IgnoreFile)
		}
	}
	keys, err := bundle.FindKeys(c.dir, c.Entries)
	for _, key := range keys {
		c.warn("every machine can read the %s in %s: put it into encrypted values, or name the file in %s", key.Kind, key.Name, bundle.IgnoreFile)
	}
	for _, name := range c.Files {
		if path.Base(name) == ".env" {
			c.warn("every machine can read %s: if it holds secrets, name it in %s", name, bundle.IgnoreFile)
		}
	}
	return err
}

// findCopy returns the packed file with the content of a key, apart from white space; "" for none.
func (c *checker) findCopy(key string) string {
	want := readWords(key, maxKey)
	for _, name := range c.Files {
		if len(want) > 0 && bytes.Equal(readWords(c.paths[name], maxKey), want) {
			return name
		}
	}
	return ""
}

// The largest files that are read as a key and as YAML.
const (
	maxKey  = 64 << 10
	maxYAML = 4 << 20
)

func readWords(file string, limit int) []byte {
	return bytes.Join(bytes.Fields(bounded.ReadSmall(file, limit)), nil)
}

// variable is the declaration of a variable, as far as packing needs it.
type variable struct {
	Type     string
	Enum     []string
	Secret   bool
	Required string // true, false or nonempty

	given []string // the files that have a value for it
}

func (v *variable) isRequired() bool {
	return v.Required == "nonempty" || strings.EqualFold(v.Required, "true")
}

// mapOf returns the keys of a YAML map, and none for anything else. settle reports mistakes.
func mapOf(n yaml.Node) (keys map[string]yaml.Node) {
	_ = n.Decode(&keys)
	return keys
}

// checkSecrets reads the declarations of the manifest and of the files that it may include, and
// warns of values of secret variables in clear text.
func (c *checker) checkSecrets(manifest string) {
	c.variables = map[string]variable{}
	values := map[string][]map[string]yaml.Node{} // by file
	for _, name := range c.Files {
		var top map[string]yaml.Node
		if !slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(name)) || yaml.Unmarshal(bounded.ReadSmall(c.paths[name], maxYAML), &top) != nil {
			continue
		}
		edition, _ := strconv.Atoi(top["edition"].Value) // settle reports any other value
		if name == manifest || path.Base(name) == "type.yaml" && edition == editionBeyondTypes {
			c.Edition = max(c.Edition, edition)
		}
		if name != manifest && top["resources"].Kind == 0 && top["vars"].Kind == 0 {
			values[name] = append(values[name], top)
			continue
		}
		for key, declaration := range mapOf(top["vars"]) {
			var v variable
			if _ = declaration.Decode(&v); v.Secret || v.isRequired() { // a plain value declares neither
				c.variables[key] = v
			}
		}
		for _, level := range mapOf(top["overrides"]) {
			values[name] = append(values[name], mapOf(level))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.variables)) {
		c.findValues(name, values)
	}
}

// findValues notes the files that give a variable a value, and warns when it is secret.
func (c *checker) findValues(name string, values map[string][]map[string]yaml.Node) {
	v := c.variables[name]
	var exposed []string
	for _, file := range slices.Sorted(maps.Keys(values)) {
		for _, block := range values[file] {
			n, has := block[name]
			if has {
				v.given = append(v.given, filepath.Join(c.dir, file))
			}
			if len(n.Content) > 0 || n.Value != "" && n.Tag != "!!null" && !strings.HasPrefix(n.Value, "${") {
				exposed = append(exposed, file)
			}
		}
	}
	c.variables[name] = v
	if exposed = slices.Compact(exposed); !v.Secret || len(exposed) == 0 {
		return
	}
	where := exposed[0]
	if len(exposed) > 1 {
		where += " and " + model.CountNoun(len(exposed)-1, "more file")
	}
	c.warn("the secret %s is in clear text in %s, and every machine can download it: move it to a .yaml.age file with settle secret edit", name, where)
}

// withStandIns returns a settle that has a made-up value for required variables, and their names.
func (c *checker) withStandIns(needs func(variable) bool) (_ *runner.Settle, names []string) {
	settle := *c.Settle
	for _, name := range slices.Sorted(maps.Keys(c.variables)) {
		v := c.variables[name]
		if _, set := os.LookupEnv("SETTLE_VAR_" + name); set || !v.isRequired() || !needs(v) {
			continue
		}
		// The string is an absolute path, because a path may begin with it.
		value := cmp.Or(map[string]string{"int": "1024", "bool": "false", "list": "[]", "map": "{}"}[v.Type], "/stand-in")
		if v.Required == "nonempty" && v.Type == "list" {
			value = `["/stand-in"]`
		}
		if len(v.Enum) > 0 {
			value = v.Enum[0]
		}
		settle.Env, names = append(slices.Clip(settle.Env), "SETTLE_VAR_"+name+"="+value), append(names, name)
	}
	return &settle, names
}
