package undo

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/model"
)

// Digests identify what a manifest declared, without the text of its types and roles. A record and a hold store them.
type Digests struct {
	Manifest Digest            `json:"manifest,omitzero"`
	ByID     map[string]Digest `json:"by_id,omitempty"` // of resources and of the checks of types
}

// Digest has the keyed hashes of a resource, a check or the whole manifest. An empty hash is unknown.
type Digest struct {
	// Values covers the evaluated properties of a resource, the timing of a check, or the text of the manifest.
	Values     string            `json:"values,omitempty"`
	Inputs     string            `json:"inputs,omitempty"`     // see model.ResourceDigests
	Sources    string            `json:"sources,omitempty"`    // covers the files of listSources
	Properties map[string]string `json:"properties,omitempty"` // see model.CheckDigests
}

// A hash begins with a tag that identifies the key and digestFormat. Hashes with different
// tags are not compared, so a replaced key or a new format does not look like an edit.
const (
	digestFormat = "settle.digest/v1"
	tagLength    = 4
	hashLength   = 16
)

// differ reports whether two hashes are known to cover different things.
func differ(a, b string) bool {
	if len(a) < tagLength || len(b) < tagLength {
		return false
	}
	return a[:tagLength] == b[:tagLength] && a != b
}

// fill returns the digest with its unknown hashes taken from another digest.
func (d Digest) fill(other Digest) Digest {
	if d.Values == "" {
		d.Values = other.Values
	}
	if d.Inputs == "" {
		d.Inputs = other.Inputs
	}
	if d.Sources == "" {
		d.Sources = other.Sources
	}
	return d
}

// overlay returns the digests of two runs. The later run wins. If a run has no digests by id, the result has none either.
func overlay(earlier, later Digests) Digests {
	if earlier.ByID == nil || later.ByID == nil {
		return Digests{Manifest: later.Manifest}
	}
	byID := maps.Clone(earlier.ByID)
	maps.Copy(byID, later.ByID)
	return Digests{Manifest: later.Manifest, ByID: byID}
}

// Digester computes Digests. It hashes them with the key of the state, because they can cover secrets.
// Without a key, all hashes are unknown.
type Digester struct {
	key []byte
	tag string
}

// NewDigester returns a digester for a key, which may be nil.
func NewDigester(key []byte) Digester {
	d := Digester{key: key}
	if key != nil {
		d.tag = d.hash(digestFormat)[:tagLength]
	}
	return d
}

func (d Digester) hash(text string) string {
	if d.key == nil {
		return ""
	}
	mac := hmac.New(sha256.New, d.key)
	mac.Write([]byte(text))
	return d.tag + base64.RawURLEncoding.EncodeToString(mac.Sum(nil))[:hashLength]
}

func (d Digester) hashDigest(digest model.Digest) string {
	if digest == (model.Digest{}) {
		return ""
	}
	return d.hash(string(digest[:]))
}

// digest returns the digests of a manifest, of the checks of its types, and of the resources with the given ids.
// Only the hold of a lock-out needs withAllSources, which reads each source in the manifest's directory.
func (d Digester) digest(whole *model.Manifest, ids map[string]bool, withAllSources bool) Digests {
	all := Digests{Manifest: d.digestManifest(whole), ByID: map[string]Digest{}}
	var local []argfiles.Copied
	for n := range whole.Resources {
		r := &whole.Resources[n]
		if r.Off == "" && ids[r.ID()] {
			all.ByID[r.ID()] = Digest{
				Values: d.hashDigest(r.Digests.Values), Inputs: d.hashDigest(r.Digests.Inputs), Sources: d.hashSources(listSources(whole, n)),
			}
		}
		if withAllSources {
			// One missing file of the project would make the hash of all sources unknown.
			local = append(local, slices.DeleteFunc(listSources(whole, n), func(c argfiles.Copied) bool { return c.IsProjectFile })...)
		}
	}
	if whole.Digests.Inputs != (model.Digest{}) { // else a resource waits for a fact, and its source may be missing
		all.Manifest.Sources = d.hashSources(local)
	}
	for i := range whole.Checks {
		if c := &whole.Checks[i]; isOfType(c) {
			all.ByID[c.ID] = d.digestCheck(c)
		}
	}
	return all
}

func (d Digester) digestManifest(whole *model.Manifest) Digest {
	return Digest{Values: d.hashDigest(whole.Digests.Text), Inputs: d.hashDigest(whole.Digests.Inputs)}
}

// listInstanceInputs returns the set of Digest.Inputs of the resources and checks that belong to role instances.
func (d Digester) listInstanceInputs(whole *model.Manifest) map[string]bool {
	inputs := map[string]bool{}
	for i := range whole.Resources {
		if r := &whole.Resources[i]; r.Off == "" && len(r.Instances) > 0 {
			inputs[d.hashDigest(r.Digests.Inputs)] = true
		}
	}
	for i := range whole.Checks {
		if c := &whole.Checks[i]; isOfType(c) {
			inputs[d.hashDigest(c.Digests.Inputs)] = true
		}
	}
	return inputs
}

func isOfType(c *model.Check) bool { return c.Digests.Properties != nil }

func (d Digester) digestCheck(c *model.Check) Digest {
	digest := Digest{Properties: map[string]string{}}
	for name, written := range c.Digests.Properties {
		digest.Properties[name] = d.hashDigest(written)
	}
	if c.Sum != "" { // else it waits for a fact
		digest.Values = d.hash(fmt.Sprint(c.Patience, c.Tries, c.TrySleep, c.Passes))
		digest.Inputs = d.hashDigest(c.Digests.Inputs)
	}
	return digest
}

// hashSources hashes the content of some sources, but not their paths, which depend on the checkout.
// The hash is unknown if a source cannot be read.
func (d Digester) hashSources(sources []argfiles.Copied) string {
	sums := argfiles.SumCopied(sources, func(sum string) string { return sum })
	isUnread := func(c argfiles.Copied) bool { return sums[c.Name] == "" }
	if len(sources) == 0 || slices.ContainsFunc(sources, isUnread) {
		return ""
	}
	return d.hash(strings.Join(slices.Sorted(maps.Values(sums)), " "))
}

// listSources returns the files in the manifest's directory that resource n copies. Any program may rewrite a file elsewhere.
// A property with type: file counts wherever it leads. It omits the files of a type, and a source that another resource writes.
func listSources(whole *model.Manifest, n int) []argfiles.Copied {
	r := &whole.Resources[n]
	if slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return e.By == model.BySource }) {
		return nil
	}
	alone := &model.Manifest{Dir: whole.Dir, Resources: whole.Resources[n : n+1]}
	return slices.DeleteFunc(argfiles.ListCopied(alone, func(name string) string { return name }), func(c argfiles.Copied) bool {
		isInDir := func(dir string) bool { return strings.HasPrefix(filepath.Join(whole.Dir, c.Name)+"/", dir+"/") }
		isForeign := filepath.IsAbs(c.Name) || slices.ContainsFunc(whole.Digests.TypeDirs, isInDir)
		return isForeign && !c.IsProjectFile
	})
}

// digestRun returns the digests that a hold of the recorded run needs.
func (c *Recorder) digestRun(verdict Verdict) Digests {
	whole, _ := c.Current()
	mayLockOut := verdict == VerdictNone // settle does not undo a run as a lock-out once it has a verdict
	return c.Digester().digest(whole, c.record.findConnectable(whole), mayLockOut)
}
