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

// Digests fingerprint a manifest, so that an undo hold can detect later edits. The source code of types and roles is not
// included.
type Digests struct {
	Manifest Digest            `json:"manifest,omitzero"`
	ByID     map[string]Digest `json:"by_id,omitempty"` // for resources, and for health checks defined in roles
}

// Digest contains the HMACs of a resource, a health check or the whole manifest. An empty string means unknown.
type Digest struct {
	// Values covers a resource's evaluated properties, a health check's retry settings, or the manifest's text.
	Values     string            `json:"values,omitempty"`
	Inputs     string            `json:"inputs,omitempty"`     // see model.ResourceDigests
	Sources    string            `json:"sources,omitempty"`    // content of the source files; see listTrackedSources
	Properties map[string]string `json:"properties,omitempty"` // see model.CheckDigests
	Instances  []string          `json:"instances,omitempty"`  // the properties of each instance that declares the resource or check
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
	if d.Values == "" {
		d.Values = other.Values
	}
	if d.Inputs == "" {
		d.Inputs = other.Inputs
	}
	if d.Sources == "" {
		d.Sources = other.Sources
	}
	if d.Instances == nil {
		d.Instances = other.Instances
	}
	return d
}

// overlay merges the digests of two runs, preferring later. If either lacks ByID, so does the result.
func overlay(earlier, later Digests) Digests {
	if earlier.ByID == nil || later.ByID == nil {
		return Digests{Manifest: later.Manifest}
	}
	byID := maps.Clone(earlier.ByID)
	maps.Copy(byID, later.ByID)
	return Digests{Manifest: later.Manifest, ByID: byID}
}

// Digester computes Digests. It uses an HMAC with the state directory's key, because the input may contain secrets. Without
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

// digest computes the digests of the manifest, of the health checks defined in roles, and of the resources in ids.
// withAllSources also hashes every source file in the manifest's directory, which only a lockout hold needs.
func (d Digester) digest(whole *model.Manifest, ids map[string]bool, withAllSources bool) Digests {
	all := Digests{Manifest: d.digestManifest(whole), ByID: map[string]Digest{}}
	var local []argfiles.Copied
	for n := range whole.Resources {
		r := &whole.Resources[n]
		if !r.IsDisabled() && ids[r.ID()] {
			all.ByID[r.ID()] = Digest{
				Values: d.hashDigest(r.Digests.Values), Inputs: d.hashDigest(r.Digests.Inputs), Sources: d.hashSources(listTrackedSources(whole, n)),
				Instances: d.hashInstances(whole, r),
			}
		}
		if withAllSources {
			// Skip `type: file` properties. Their files may be missing, which would make the combined hash unknown.
			local = append(local, slices.DeleteFunc(listTrackedSources(whole, n), func(c argfiles.Copied) bool { return c.IsProjectFile })...)
		}
	}
	if whole.Digests.Inputs != (model.Digest{}) { // zero if a resource depends on an unread fact, so its source is unknown
		all.Manifest.Sources = d.hashSources(local)
	}
	for i := range whole.Checks {
		if c := &whole.Checks[i]; isDefinedInRole(c) {
			all.ByID[c.ID] = d.digestCheck(c)
		}
	}
	return all
}

func (d Digester) digestManifest(whole *model.Manifest) Digest {
	return Digest{Values: d.hashDigest(whole.Digests.Text), Inputs: d.hashDigest(whole.Digests.Inputs)}
}

// hashInstances returns Digest.Instances of a resource. It is nil while the resource depends on an unread fact.
func (d Digester) hashInstances(whole *model.Manifest, r *model.Resource) (hashes []string) {
	if r.Digests == (model.ResourceDigests{}) {
		return nil
	}
	for _, id := range r.Instances {
		if hash := d.hashDigest(whole.Digests.Instances[id]); hash != "" {
			hashes = append(hashes, hash)
		}
	}
	return hashes
}

// listInstances returns the set of Digest.Instances of all enabled resources and health checks.
func (d Digester) listInstances(whole *model.Manifest) map[string]bool {
	instances := map[string]bool{}
	for i := range whole.Resources {
		if r := &whole.Resources[i]; !r.IsDisabled() {
			for _, hash := range d.hashInstances(whole, r) {
				instances[hash] = true
			}
		}
	}
	for i := range whole.Checks {
		if hash := d.hashDigest(whole.Checks[i].Digests.Inputs); hash != "" {
			instances[hash] = true
		}
	}
	return instances
}

// isDefinedInRole reports whether a loaded health check is defined inside a role, not by the manifest itself or an imported
// play. Only such checks have digests. For a check that is gone from the manifest, use idNamesInstance.
func isDefinedInRole(c *model.Check) bool { return c.Digests.Properties != nil }

func (d Digester) digestCheck(c *model.Check) Digest {
	digest := Digest{Properties: map[string]string{}}
	for name, written := range c.Digests.Properties {
		digest.Properties[name] = d.hashDigest(written)
	}
	if c.Sum != "" { // empty while the check depends on an unread fact
		digest.Values = d.hash(fmt.Sprint(c.Patience, c.Tries, c.TrySleep, c.Passes))
		digest.Inputs = d.hashDigest(c.Digests.Inputs)
		digest.Instances = []string{digest.Inputs}
	}
	return digest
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

// digestForHold fingerprints the current manifest for the undo record. If the run is rolled back, now or by a later `settle
// undo`, its hold uses these digests to detect edits. They cover the changed resources and the resources connected to them.
func (c *Recorder) digestForHold(verdict Verdict) Digests {
	whole, _ := c.Current()
	mayLockOut := verdict == VerdictNone // only an unverified run can be rolled back for a lockout
	return c.Digester().digest(whole, c.record.findConnectable(whole), mayLockOut)
}
