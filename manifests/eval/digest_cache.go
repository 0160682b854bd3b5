package eval

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// largeVariable is the number of scalars from which a variable is digested once per manifest instead of once per resource.
// Otherwise, N resources that each read a map of N entries would take quadratic time. Changing the number changes digests
// that holds store.
const largeVariable = 200

// digestCache has the work that the calls of DigestUnevaluated share.
type digestCache struct {
	declaration unevaluatedDigest // reused for its buffers
	names       []string          // see sortKeys
	templates   map[templateKey]*scannedText
	large       map[largeKey]model.Digest
}

type templateKey struct {
	path    string
	isJinja bool
}

type largeKey struct {
	variablePath
	dir string // Frame.Dir, which addValue removes from values
}

// startDeclaration returns an empty digest for a declaration. It is valid until the next call.
func (e *Env) startDeclaration(secrets []string) *unevaluatedDigest {
	w := &e.digesting.declaration
	if w.env == nil {
		*w = unevaluatedDigest{env: e, seen: map[variablePath]bool{}, abridges: true}
	}
	clear(w.seen)
	w.secrets = secrets
	return w
}

// sortKeys returns the sorted keys of m in buffer, which it reuses.
func sortKeys[V any](buffer *[]string, m map[string]V) []string {
	*buffer = (*buffer)[:0]
	for key := range m {
		*buffer = append(*buffer, key)
	}
	slices.Sort(*buffer)
	return *buffer
}

// scanTemplate returns the template at an absolute path, or nil if it cannot be read. The resource reports that error.
func (e *Env) scanTemplate(path string, isJinja bool) *scannedText {
	key := templateKey{path, isJinja}
	if t := e.digesting.templates[key]; t != nil || e.files.Read == nil {
		return t
	}
	text, err := e.files.Read(path)
	if err != nil {
		return nil
	}
	t, seen := scanText(string(text), isJinja), map[string]bool{}
	t.references = slices.DeleteFunc(t.references, func(match []string) bool {
		isRepeated := seen[match[0]]
		seen[match[0]] = true
		return isRepeated
	})
	e.digesting.templates = entry.Put(e.digesting.templates, key, &t)
	return &t
}

// findLarge returns the digest of a large variable. That digest is computed without the cache, so that it does not depend
// on which resource reads the variable first.
func (w *unevaluatedDigest) findLarge(f Frame, path variablePath, keys []string) (digest model.Digest, isLarge bool) {
	if !w.abridges {
		return digest, false
	}
	cache, key := &w.env.digesting, largeKey{path, f.Dir}
	if digest, isLarge = cache.large[key]; isLarge || path.variable.countScalars(keys) < largeVariable {
		return digest, isLarge
	}
	own := &unevaluatedDigest{env: w.env, secrets: w.secrets, seen: map[variablePath]bool{}}
	own.addVariable(f, path)
	digest = own.Finish()
	cache.large = entry.Put(cache.large, key, digest)
	return digest, true
}

// countScalars returns the number of scalars at keys in the variable's given value, or else in its definitions. The keys of
// maps do not count.
func (v *variable) countScalars(keys []string) (count int) {
	if v.given.value != nil {
		found, _ := value.At(v.given.value, keys)
		value.EachScalar(found, func(any) { count++ })
		return count
	}
	for _, source := range v.sources() {
		count += countScalarNodes(followKeys(source.node, keys))
	}
	return count
}

func countScalarNodes(n *yaml.Node) (count int) {
	n = parse.Target(n)
	if n.Kind == yaml.ScalarNode {
		return 1
	}
	for i, child := range n.Content {
		if n.Kind != yaml.MappingNode || i%2 == 1 {
			count += countScalarNodes(child)
		}
	}
	return count
}
