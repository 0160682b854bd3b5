package undo

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/model"
)

// Release fingerprints some resources and all their dependencies, with their git-tracked inputs. settle cannot see what a
// command deploys, so it compares what went into the deployment. Unlike a plan, that is known before the build has run.
type Release struct {
	Resources map[string]fingerprint `json:"resources"` // by id
	Inputs    TrackedInputs          `json:"inputs,omitempty"`
}

// fingerprint contains the HMACs of one resource of a Release. An empty string means unknown.
type fingerprint struct {
	Unevaluated string `json:"unevaluated,omitempty"` // see model.ResourceDigests.Unevaluated
	Values      string `json:"values,omitempty"`      // see model.ResourceDigests.Evaluated
	Sources     string `json:"sources,omitempty"`     // see listTrackedSources
	Command     string `json:"command,omitempty"`     // the evaluated command line of an `exec`

	Defaults   string `json:"defaults,omitempty"`   // see model.ResourceDigests.MergedDefaults
	Neighbours string `json:"neighbours,omitempty"` // see neighbours.go
	Commit     string `json:"commit,omitempty"`     // checkout.Sums.Tree, for a command with an `undo` command

	// Parameters has the values of a call of a task with `vars`, including its defaults, by name; see Hold.FollowDefaults.
	Parameters map[string]string `json:"parameters,omitempty"`

	Dependencies []string `json:"dependencies,omitempty"` // ids of the direct dependencies
	Patterns     []string `json:"patterns,omitempty"`     // the keys of its inputs in Release.Inputs
	HasSources   bool     `json:"tracked,omitempty"`      // one of those inputs matches a tracked file
	HasInputs    bool     `json:"inputs,omitempty"`       // the resource is a command with `inputs`
}

// Checkout fingerprints the releases of a loaded manifest. It is not safe for concurrent use.
type Checkout struct {
	whole    *model.Manifest
	digester Digester
	readSums func() checkout.Sums
	inputs   TrackedInputs // the HMACs of readSums; nil until a command needs them
	index    map[string]int

	known      map[int]fingerprint
	sources    map[int]hashedSources
	neighbours map[neighbourKey]string
}

// hashedSources caches a result of hashSourcesOf.
type hashedSources struct {
	hash    string
	isKnown bool
}

// NewCheckout returns the Checkout for a manifest. readSums returns the digests of the tracked files from before the run's
// first change. It may run git, so it is called only for a command whose release has such files.
func NewCheckout(whole *model.Manifest, digester Digester, readSums func() checkout.Sums) *Checkout {
	c := &Checkout{
		whole: whole, digester: digester, readSums: readSums, index: make(map[string]int, len(whole.Resources)),
		known: map[int]fingerprint{}, sources: map[int]hashedSources{}, neighbours: map[neighbourKey]string{},
	}
	for n := range whole.Resources {
		id := whole.Resources[n].ID()
		if _, isTaken := c.index[id]; !isTaken || !whole.Resources[n].IsDisabled() { // `when` may choose among resources with one id
			c.index[id] = n
		}
	}
	return c
}

// IsForManifest reports whether c was made for this load of the manifest.
func (c *Checkout) IsForManifest(whole *model.Manifest) bool { return c != nil && c.whole == whole }

// isEnabled reports whether the resource id is declared, and not turned off.
func (c *Checkout) isEnabled(id string) bool {
	n, isDeclared := c.index[id]
	return isDeclared && !c.whole.Resources[n].IsDisabled()
}

// copiesOutput reports whether another resource writes a source file of the declared resource id.
func (c *Checkout) copiesOutput(id string) bool { return copiesOutput(&c.whole.Resources[c.index[id]]) }

// hasInputs reports whether the resource id or one of its dependencies has `inputs`.
func (c *Checkout) hasInputs(id string) bool {
	return slices.ContainsFunc(c.listRelease(id), func(n int) bool { return c.fingerprintResource(n).HasInputs })
}

// listRelease returns the sorted indexes of the declared resources among ids, and of their direct and indirect dependencies.
// It leaves out facts, because a resource depends on a fact only until the fact is read.
func (c *Checkout) listRelease(ids ...string) []int {
	members := map[int]bool{}
	var add func(n int)
	add = func(n int) {
		if r := &c.whole.Resources[n]; !members[n] && r.Type != model.FactType {
			members[n] = true
			for _, e := range r.Upstream {
				add(e.On)
			}
		}
	}
	for _, id := range ids {
		if n, isDeclared := c.index[id]; isDeclared {
			add(n)
		}
	}
	return slices.Sorted(maps.Keys(members))
}

var sumOfNoFiles = fmt.Sprintf("%x", sha256.Sum256(nil))

// Fingerprint returns the release of the resources with these ids.
func (c *Checkout) Fingerprint(ids ...string) *Release {
	release := &Release{Resources: map[string]fingerprint{}, Inputs: TrackedInputs{}}
	for _, n := range c.listRelease(ids...) {
		f := c.fingerprintResource(n)
		release.Resources[c.whole.Resources[n].ID()] = f
		for _, key := range f.Patterns {
			release.Inputs[key] = c.inputs[key]
		}
	}
	return release
}

func (c *Checkout) fingerprintResource(n int) fingerprint {
	f, isKnown := c.known[n]
	if isKnown {
		return f
	}
	r, d := &c.whole.Resources[n], c.digester
	f = fingerprint{Unevaluated: d.hashDigest(r.Digests.Unevaluated), Values: d.hashDigest(r.Digests.Evaluated)}
	f.Defaults = d.hashDigest(r.Digests.MergedDefaults)
	f.Sources, _ = c.hashSourcesOf(n)
	f.Parameters = c.hashParameters(r)
	if !isWaiting(r) && !r.IsDisabled() {
		f.Neighbours = c.hashNeighbours(r)
		if isCommand(r.ID()) {
			f.Command = d.hash(identifyCommand(r))
		}
	}
	for _, e := range r.Upstream {
		f.Dependencies = append(f.Dependencies, c.whole.Resources[e.On].ID())
	}
	if checkout.ReadsGit(c.whole, r) {
		c.addTrackedFiles(&f, r)
	}
	c.known[n] = f
	return f
}

// hashSourcesOf returns fingerprint.Sources of resource n. isKnown is false if a file is unreadable, or if the resource depends
// on an unread fact.
func (c *Checkout) hashSourcesOf(n int) (hash string, isKnown bool) {
	r := &c.whole.Resources[n]
	if isWaiting(r) || r.IsDisabled() {
		return "", !isWaiting(r)
	}
	if _, isCached := c.sources[n]; !isCached {
		files := listTrackedSources(c.whole, n)
		hash = c.digester.hashSources(files)
		c.sources[n] = hashedSources{hash, hash != "" || len(files) == 0}
	}
	return c.sources[n].hash, c.sources[n].isKnown
}

// addTrackedFiles sets the parts of a command's fingerprint that come from git.
func (c *Checkout) addTrackedFiles(f *fingerprint, r *model.Resource) {
	sums := c.readSums()
	if c.inputs == nil {
		c.inputs = c.digester.HashInputs(sums)
	}
	for _, file := range listTrackedFiles(c.whole, r) {
		if key := c.digester.hash(file.key); len(c.inputs[key]) > 0 {
			f.Patterns = append(f.Patterns, key)
		}
	}
	for _, pattern := range checkout.ListInputs(c.whole, r) {
		sum := sums.Inputs[pattern].Tracked
		f.HasInputs, f.HasSources = true, f.HasSources || sum != "" && sum != sumOfNoFiles
	}
	if r.HasUndoCommand() && sums.Tree != "" {
		f.Commit = c.digester.hash(sums.Tree)
	}
}

// trackedFiles is a group of files of a command that has one digest in TrackedInputs.
type trackedFiles struct {
	key  string // before it is hashed
	noun string // for a message
}

func listTrackedFiles(whole *model.Manifest, r *model.Resource) (all []trackedFiles) {
	for _, pattern := range checkout.ListInputs(whole, r) {
		all = append(all, trackedFiles{pattern, "the input " + pattern}, trackedFiles{unlistedPrefix + pattern, "the input " + pattern})
	}
	for _, name := range checkout.ListScripts(whole, r) {
		all = append(all, trackedFiles{scriptPrefix + name, "a script"}) // the name may be part of a sensitive command
	}
	return all
}

func isCommand(id string) bool { return strings.HasPrefix(id, "exec#") }

func isWaiting(r *model.Resource) bool {
	_, waits := r.Spec.(*model.Waiting)
	return waits
}

// findDifference compares a stored release of the resources ids with the checkout. It returns a message fragment for the first
// difference, or "". A part that is unknown on either side is no difference.
func (c *Checkout) findDifference(stored *Release, ids []string) string {
	for _, id := range slices.Sorted(maps.Keys(stored.Resources)) {
		n, isDeclared := c.index[id]
		if !isDeclared {
			continue
		}
		before, now := stored.Resources[id], c.fingerprintResource(n)
		if differ(before.Unevaluated, now.Unevaluated) || differ(before.Defaults, now.Defaults) || differ(before.Sources, now.Sources) {
			return id + " has changed"
		}
		if noun := c.findEditedInput(stored, &c.whole.Resources[n]); noun != "" {
			return noun + " of " + id + " has changed"
		}
	}
	if c.waitsForFact(ids) { // a fact may add or name a resource
		return ""
	}
	return c.findOtherMember(stored, c.listRelease(ids...))
}

func (c *Checkout) findEditedInput(stored *Release, r *model.Resource) string {
	for _, file := range listTrackedFiles(c.whole, r) {
		key := c.digester.hash(file.key)
		before, now := stored.Inputs[key], c.inputs[key]
		if len(before) > 0 && len(now) > 0 && !slices.Contains(before, now[0]) {
			return file.noun
		}
	}
	return ""
}

// findOtherMember describes a resource that has joined the release or has left the manifest, or returns "".
func (c *Checkout) findOtherMember(stored *Release, members []int) string {
	for _, n := range members {
		id := c.whole.Resources[n].ID()
		if _, wasMember := stored.Resources[id]; !wasMember {
			return id + " was added"
		}
	}
	for _, id := range slices.Sorted(maps.Keys(stored.Resources)) {
		if _, isDeclared := c.index[id]; !isDeclared && !c.mayBeUnnamed(id) {
			return id + " was deleted"
		}
	}
	return ""
}

// mayBeUnnamed reports whether the resource id may be missing only because a value in its name is unknown.
func (c *Checkout) mayBeUnnamed(id string) bool {
	return (&Hold{Changes: map[string]string{id: ""}}).MayHaveUnnamed(c.whole)
}

// withMissingFrom returns a copy of r with the resources, inputs and digests that only other has. Both may be nil.
func (r *Release) withMissingFrom(other *Release) *Release {
	if r == nil || other == nil {
		return cmp.Or(r, other)
	}
	filled := &Release{Resources: maps.Clone(r.Resources), Inputs: TrackedInputs{}}
	for id, theirs := range other.Resources {
		own, isKnown := r.Resources[id]
		if !isKnown {
			own = theirs
		}
		own.Unevaluated, own.Neighbours = cmp.Or(own.Unevaluated, theirs.Unevaluated), cmp.Or(own.Neighbours, theirs.Neighbours)
		own.Commit, own.HasInputs = cmp.Or(own.Commit, theirs.Commit), own.HasInputs || theirs.HasInputs
		own.Defaults = cmp.Or(own.Defaults, theirs.Defaults)
		own.Patterns = slices.Compact(slices.Sorted(slices.Values(slices.Concat(own.Patterns, theirs.Patterns))))
		filled.Resources[id] = own
	}
	maps.Copy(filled.Inputs, other.Inputs)
	maps.Copy(filled.Inputs, r.Inputs)
	return filled
}

// withInputDigests returns a copy of r that also has the digests of its inputs from the end of a run, because a build may rewrite a
// tracked file such as a lock file. now is a result of Digester.HashInputs. r may be nil.
func (r *Release) withInputDigests(now TrackedInputs) *Release {
	if r == nil {
		return nil
	}
	kept := *r
	kept.Inputs = r.Inputs.keep(now)
	maps.DeleteFunc(kept.Inputs, func(key string, _ []string) bool { return r.Inputs[key] == nil })
	return &kept
}

// has reports whether the resource id is part of the release. r may be nil.
func (r *Release) has(id string) bool {
	if r == nil {
		return false
	}
	_, isMember := r.Resources[id]
	return isMember
}

// hasSources reports whether git tracks an input of the release. r may be nil.
func (r *Release) hasSources() bool {
	return r != nil && slices.ContainsFunc(slices.Collect(maps.Values(r.Resources)), func(f fingerprint) bool { return f.HasSources })
}

// followsCommit reports whether each new commit makes the release differ; see findLikelyFix. r may be nil.
func (r *Release) followsCommit() (hasCommit bool) {
	if r == nil {
		return false
	}
	for _, f := range r.Resources {
		if f.HasInputs {
			return false
		}
		hasCommit = hasCommit || f.Commit != ""
	}
	return hasCommit
}

// waitsForFact reports whether a resource in the release of ids depends on an unread fact.
func (c *Checkout) waitsForFact(ids []string) bool {
	return slices.ContainsFunc(c.listRelease(ids...), func(n int) bool { return isWaiting(&c.whole.Resources[n]) })
}
