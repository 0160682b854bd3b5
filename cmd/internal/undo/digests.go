package undo

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/model"
)

// Digests is the stored form of a manifest's Digest.
type Digests struct {
	Manifest Digest `json:"manifest,omitzero"`
}

// Digest contains the HMACs of a whole manifest, so that the hold of a lockout can detect later edits. The source code of types
// and roles is not included. An empty string means unknown.
type Digest struct {
	Values  string `json:"values,omitempty"`  // model.ManifestDigests.Text
	Inputs  string `json:"inputs,omitempty"`  // model.ManifestDigests.Inputs
	Sources string `json:"sources,omitempty"` // content of the source files; see listTrackedSources
}

// Each hash begins with a tag derived from the HMAC key and digestFormat. Hashes with different tags are not compared, so a
// new key or format does not look like an edit.
const (
	digestFormat = "settle.digest/v1"
	tagLength    = 4
	hashLength   = 16
)

// differ reports whether two hashes are comparable and different. It is false if either is unknown, or their tags differ.
func differ(a, b string) bool {
	if len(a) < tagLength || len(b) < tagLength {
		return false
	}
	return a[:tagLength] == b[:tagLength] && a != b
}

// fill returns d with its empty hashes copied from other.
func (d Digest) fill(other Digest) Digest {
	return Digest{Values: cmp.Or(d.Values, other.Values), Inputs: cmp.Or(d.Inputs, other.Inputs), Sources: cmp.Or(d.Sources, other.Sources)}
}

// Digester computes the digests of holds. It uses an HMAC with the state directory's key, because the input may contain secrets. Without
// a key, all hashes are empty.
type Digester struct {
	key []byte
	tag string
}

// NewDigester returns a Digester for an HMAC key, which may be nil.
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

// digestWithSources is like digestManifest, but also reads every source file in the manifest's directory.
func (d Digester) digestWithSources(whole *model.Manifest) Digest {
	digest := d.digestManifest(whole)
	if digest.Inputs == "" { // a resource depends on an unread fact, so its source is unknown
		return digest
	}
	var local []argfiles.Copied
	for n := range whole.Resources {
		// Skip `type: file` properties. Their files may be missing, which would make the combined hash unknown.
		local = append(local, slices.DeleteFunc(listTrackedSources(whole, n), func(c argfiles.Copied) bool { return c.IsProjectFile })...)
	}
	digest.Sources = d.hashSources(local)
	return digest
}

func (d Digester) digestManifest(whole *model.Manifest) Digest {
	return Digest{Values: d.hashDigest(whole.Digests.Text), Inputs: d.hashDigest(whole.Digests.Inputs)}
}

// hashSources hashes the content of source files, but not their paths, which vary between checkouts. It returns "" if there
// are none, or one cannot be read.
func (d Digester) hashSources(sources []argfiles.Copied) string {
	sums := argfiles.SumCopied(sources, func(sum string) string { return sum })
	isUnread := func(c argfiles.Copied) bool { return sums[c.Name] == "" }
	if len(sources) == 0 || slices.ContainsFunc(sources, isUnread) {
		return ""
	}
	return d.hash(strings.Join(slices.Sorted(maps.Values(sums)), " "))
}

// listTrackedSources returns the source files of resource n whose modification counts as a manifest edit: files that it copies
// from the manifest's directory, and files named by a `type: file` property, wherever they are.
//
// Other files are omitted, because they can change without an edit: files outside that directory, and files in a type's
// folder. If another resource writes one of the sources, the result is nil.
func listTrackedSources(whole *model.Manifest, n int) []argfiles.Copied {
	if copiesOutput(&whole.Resources[n]) {
		return nil
	}
	alone := &model.Manifest{Dir: whole.Dir, Resources: whole.Resources[n : n+1]}
	return slices.DeleteFunc(argfiles.ListCopied(alone, func(name string) string { return name }), func(c argfiles.Copied) bool {
		isInDir := func(dir string) bool { return strings.HasPrefix(filepath.Join(whole.Dir, c.Name)+"/", dir+"/") }
		isForeign := filepath.IsAbs(c.Name) || slices.ContainsFunc(whole.Digests.TypeDirs, isInDir)
		return isForeign && !c.IsProjectFile
	})
}

// copiesOutput reports whether another resource writes a source file of r.
func copiesOutput(r *model.Resource) bool {
	return slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return e.By == model.BySource })
}
