package eval

import (
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/digests"
	"github.com/settle-cm/settle/manifests/internal/templates"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// variableReference matches var.NAME in an expression or a condition. In Jinja, every word may name a variable.
var (
	variableReference = model.Pattern(`\bvar(?:\??\.|\[["'])([\w-]+)`)
	jinjaReference    = model.Pattern(`(\w+)`)
)

// unevaluatedDigest collects the text of a declaration, and the definitions of the variables that the text names.
type unevaluatedDigest struct {
	digests.Builder
	env     *Env
	secrets []string
	seen    map[*variable]bool
}

// DigestUnevaluated returns model.Resource.Unevaluated for the properties of a declaration. It evaluates no expression, so the
// result does not depend on `env.`, on facts or on `${self.dir}`. templatePaths has the evaluated `template` and `jinja`.
// secrets are the names under the key `secrets`.
func (e *Env) DigestUnevaluated(f Frame, properties map[string]*yaml.Node, templatePaths map[string]string, secrets []string) model.Digest {
	w := &unevaluatedDigest{env: e, secrets: secrets, seen: map[*variable]bool{}}
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		w.Add(name)
		w.addNode(f, properties[name])
	}
	for _, name := range slices.Sorted(maps.Keys(templatePaths)) {
		abs, _ := templates.Locate(f.File, f.Dir, e.locateTemplate(f.In(name), templatePaths[name]))
		if text, err := e.files.Read(abs); err == nil { // the resource reports the error
			w.addText(f, string(text), name == "jinja")
		}
	}
	return w.Finish()
}

// addNode adds a node, without the values of the environment variables that `secrets` names.
func (w *unevaluatedDigest) addNode(f Frame, n *yaml.Node) {
	switch n = parse.Target(n); n.Kind {
	case yaml.MappingNode:
		entries := map[string]*yaml.Node{}
		for key, under := range parse.Pairs(n) {
			entries[key.Value] = under
		}
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			if w.Add(key); !slices.Contains(w.secrets, key) {
				w.addNode(f, entries[key])
			}
		}
	case yaml.SequenceNode:
		for _, item := range n.Content {
			if name, _, isPair := strings.Cut(parse.Target(item).Value, "="); !isPair || !slices.Contains(w.secrets, name) {
				w.addNode(f, item)
			}
		}
	default:
		w.addText(f, n.Value, f.File.IsJinja)
	}
}

func (w *unevaluatedDigest) addText(f Frame, text string, isJinja bool) {
	w.Add(text)
	reference := variableReference
	if isJinja {
		reference = jinjaReference
	}
	for _, match := range reference().FindAllStringSubmatch(text, -1) {
		first, _, _ := strings.Cut(match[1], "-") // the dash may be a minus sign
		v := w.env.vars.find(f.Scope, match[1])
		if v == nil {
			v = w.env.vars.find(f.Scope, first)
		}
		w.addVariable(f, v)
	}
}

// addVariable adds the given value of v, or else its definition. It adds nothing for a secret, or if v is nil.
func (w *unevaluatedDigest) addVariable(f Frame, v *variable) {
	if v == nil || w.seen[v] || v.secret || v.isListed || v.isInVault || v.hasCiphertext() {
		return
	}
	w.seen[v] = true
	w.addVariable(f, v.from)
	if v.given.value != nil {
		w.Add(strings.ReplaceAll(value.JSON(v.given.value), f.Dir, "\x00")) // as after --var dir=$PWD
		return
	}
	for _, source := range v.sources() {
		if !source.secret {
			defining := v.frame(source.file)
			defining.Dir = f.Dir
			w.addNode(defining, source.node)
		}
	}
}
