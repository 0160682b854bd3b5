package undo

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Edits compares the current manifest with the digests stored in an undo hold.
type Edits struct {
	// IsUnknown is set if the manifest may have been edited, but the hold has no digests to compare, as after an upgrade
	// from settle 0.7.
	IsUnknown bool

	files    projectFiles
	digester Digester

	before, now Digests
	knownInputs map[string]bool // the set of Digest.Inputs in before
	instances   map[string]bool // the set of Digest.Instances in the current manifest
	hasRoles    bool            // the current manifest has an instance of a role or of one of the project's types
}

// FindEdits compares the current manifest with the hold's digests.
func (h *Hold) FindEdits(whole *model.Manifest, digester Digester) *Edits {
	e := &Edits{digester: digester, before: h.Digests, knownInputs: map[string]bool{}, instances: digester.listInstances(whole)}
	e.hasRoles = slices.ContainsFunc(whole.Resources, func(r model.Resource) bool { return r.Role != nil })
	e.now = digester.digest(whole, h.Select(whole).ListIDs(), h.followsLockOut())
	e.IsUnknown = h.Digests.Manifest.Values == "" && whole.Hash != h.Hash
	e.files = findProjectFiles(whole)
	if e.before.ByID == nil {
		e.before.ByID = h.assumeUnedited(whole, e.now.ByID)
	}
	for _, d := range e.before.ByID {
		e.knownInputs[d.Inputs] = true
	}
	return e
}

// assumeUnedited returns baseline digests for a hold that stored none, by assuming that no resource was edited. Resources
// missing from Cause.Connected are left out, so that they count as new, unless they are in a role, where an upgrade may
// have added them.
func (h *Hold) assumeUnedited(whole *model.Manifest, now map[string]Digest) map[string]Digest {
	assumed := maps.Clone(now)
	for i := range whole.Resources {
		r := &whole.Resources[i]
		if h.Cause != nil && len(r.Instances) == 0 && !slices.Contains(h.Cause.Connected, r.ID()) {
			delete(assumed, r.ID())
		}
	}
	return assumed
}

// isManifestEdited reports whether the manifest's text, values or source files have changed.
func (e *Edits) isManifestEdited() bool {
	before, now := e.before.Manifest, e.now.Manifest
	return differ(before.Values, now.Values) || differ(before.Inputs, now.Inputs) || differ(before.Sources, now.Sources)
}

// isManifestEditedOrUnknown is like isManifestEdited, but is also true if a hold from settle 0.7 has no digests to compare.
func (e *Edits) isManifestEditedOrUnknown() bool { return e.IsUnknown || e.isManifestEdited() }

// isDeclarationChanged reports whether a resource's evaluated properties or source files have changed. Unlike
// isEditedByUser, it also counts a change caused by a role update.
func (e *Edits) isDeclarationChanged(id string) bool {
	before, now := e.before.ByID[id], e.now.ByID[id]
	return differ(before.Values, now.Values) || differ(before.Sources, now.Sources)
}

// isEditedByUser reports whether the user edited a resource, as opposed to updating its role. A changed source file
// alone is enough. Changed properties (Values) count only if what the manifest provides (Inputs) changed too. Outside a
// role, the two are the same. Inside a role, Inputs covers the role instance's properties.
func (e *Edits) isEditedByUser(id string) bool {
	before, now := e.before.ByID[id], e.now.ByID[id]
	hasOtherProperties := differ(before.Values, now.Values) && differ(before.Inputs, now.Inputs)
	return hasOtherProperties || differ(before.Sources, now.Sources)
}

// isNewlyConnected reports whether a manifest edit added a resource to those connected to the held ones. A resource added
// by a role update does not count. It is recognized by having the same Inputs as the rest of its role instance.
func (e *Edits) isNewlyConnected(id string) bool {
	if _, wasConnected := e.before.ByID[id]; wasConnected {
		return false
	}
	inputs := e.now.ByID[id].Inputs
	return inputs != "" && !e.knownInputs[inputs] && e.isManifestEditedOrUnknown()
}

// isCheckEdited reports whether a manifest edit changed a health check that is defined in a role: the text of an instance
// property that the check uses, or the value of its `patience`, `tries`, `try_sleep` or `passes`.
func (e *Edits) isCheckEdited(id string) bool {
	before := e.before.ByID[id].Properties
	for name, now := range e.now.ByID[id].Properties {
		if differ(before[name], now) {
			return true
		}
	}
	return e.isEditedByUser(id)
}

// isDeletedByManifest reports whether a missing resource or role health check was deleted by a manifest edit. If one of its
// instances still exists with the same properties, a role update deleted or renamed it instead. Without digests, the result
// is true only if the manifest uses no role.
func (e *Edits) isDeletedByManifest(id string) bool {
	if e.IsUnknown {
		return !e.hasRoles
	}
	isInstanceUnchanged := slices.ContainsFunc(e.before.ByID[id].Instances, func(hash string) bool { return e.instances[hash] })
	return !isInstanceUnchanged && e.isManifestEdited()
}

// resetEditBaseline makes the current manifest the baseline for detecting edits. It is called if the edits so far did not end the
// hold. With the old baseline, such an edit would wrongly end the hold later, as soon as an outage or drift makes the
// edited resource need a change.
func (h *Hold) resetEditBaseline(o ReviewInput) {
	e := o.Edits
	byID := map[string]Digest{}
	if !o.IsComplete { // an unread fact may hide resources, so keep their digests
		maps.Copy(byID, e.before.ByID)
	}
	for id, now := range e.now.ByID {
		byID[id] = now.fill(e.before.ByID[id])
	}
	for i := range o.Planned {
		id := o.Planned[i].ID
		if before, isKnown := e.before.ByID[id]; isKnown && o.Planned[i].Blocks() { // its plan failed or was skipped, so the edit may yet count
			byID[id] = before
		}
	}
	manifest := e.before.Manifest.fill(e.now.Manifest)
	if o.IsComplete && !h.followsLockOut() { // after a lockout, keep the baseline for a run that can end the hold
		manifest = e.now.Manifest.fill(e.before.Manifest)
	}
	h.Digests = Digests{Manifest: manifest, ByID: byID}
	if h.Cause != nil && o.IsComplete {
		h.Cause = h.Cause.dropMissingChecks(o.Whole)
	}
}
