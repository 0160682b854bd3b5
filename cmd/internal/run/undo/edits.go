package undo

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Edits are the differences between a manifest and the digests of a hold.
type Edits struct {
	// IsUnknown is set if the hold has no digests, as after an upgrade from settle 0.7, and the manifest may have been edited.
	IsUnknown bool

	files projectFiles

	before, now Digests
	knownInputs map[string]bool // of the resources in before
	// instanceInputs is the set of Digest.Inputs of all resources and checks that role instances declare now.
	instanceInputs map[string]bool
}

// FindEdits compares a manifest with the hold.
func (h *Hold) FindEdits(whole *model.Manifest, digester Digester) *Edits {
	e := &Edits{before: h.Digests, knownInputs: map[string]bool{}, instanceInputs: digester.listInstanceInputs(whole)}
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

// assumeUnedited returns the present digests for a hold that has stored none. It omits the resources
// that the manifest has added according to Cause.Connected. A new resource of an instance may come from an upgrade.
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

// isManifestEdited reports whether the text, the values or the sources of the manifest have changed.
func (e *Edits) isManifestEdited() bool {
	before, now := e.before.Manifest, e.now.Manifest
	return differ(before.Values, now.Values) || differ(before.Inputs, now.Inputs) || differ(before.Sources, now.Sources)
}

// isManifestEditedOrUnknown is isManifestEdited, but is also true if a hold from settle 0.7 cannot tell.
func (e *Edits) isManifestEditedOrUnknown() bool { return e.IsUnknown || e.isManifestEdited() }

// hasOtherValues reports whether a resource has other values or sources, which an update of its role can cause too.
func (e *Edits) hasOtherValues(id string) bool {
	before, now := e.before.ByID[id], e.now.ByID[id]
	return differ(before.Values, now.Values) || differ(before.Sources, now.Sources)
}

// isChangedByManifest reports whether the manifest has changed what a resource declares. In a role, both
// the resource's values and the properties of the instance have to differ.
func (e *Edits) isChangedByManifest(id string) bool {
	before, now := e.before.ByID[id], e.now.ByID[id]
	hasOtherProperties := differ(before.Values, now.Values) && differ(before.Inputs, now.Inputs)
	return hasOtherProperties || differ(before.Sources, now.Sources)
}

// isNewlyConnected reports whether the manifest has connected a resource with the held ones. A resource
// that an update of a role has added has the same inputs as the rest of its instance.
func (e *Edits) isNewlyConnected(id string) bool {
	if _, wasConnected := e.before.ByID[id]; wasConnected {
		return false
	}
	inputs := e.now.ByID[id].Inputs
	return inputs != "" && !e.knownInputs[inputs] && e.isManifestEditedOrUnknown()
}

// isCheckEdited reports whether the manifest has changed a check of a type: the text of a property
// that the check uses, or the value of its patience, tries, try_sleep or passes.
func (e *Edits) isCheckEdited(id string) bool {
	before := e.before.ByID[id].Properties
	for name, now := range e.now.ByID[id].Properties {
		if differ(before[name], now) {
			return true
		}
	}
	return e.isChangedByManifest(id)
}

// isDeletedByManifest reports whether a resource or a role's check is missing because the manifest was edited.
// If its role instance still exists with the same properties, an update of the role deleted or renamed it instead.
// A hold without digests cannot distinguish the two cases, unless the manifest has no role instances.
func (e *Edits) isDeletedByManifest(id string) bool {
	if e.IsUnknown {
		return len(e.instanceInputs) == 0
	}
	inputs := e.before.ByID[id].Inputs
	isInstanceUnchanged := inputs != "" && e.instanceInputs[inputs]
	return !isInstanceUnchanged && e.isManifestEdited()
}

// acceptEdits stores the present digests in a hold that stays. Otherwise an edit that has changed nothing
// would end the hold later, when an outage makes the edited resource due.
func (h *Hold) acceptEdits(o Outlook) {
	e := o.Edits
	byID := map[string]Digest{}
	if !o.IsComplete { // a resource may be missing because of an unread fact
		maps.Copy(byID, e.before.ByID)
	}
	for id, now := range e.now.ByID {
		byID[id] = now.fill(e.before.ByID[id])
	}
	for i := range o.Planned {
		id := o.Planned[i].ID
		if before, isKnown := e.before.ByID[id]; isKnown && o.Planned[i].Blocks() { // a later plan shows the effect of its edit
			byID[id] = before
		}
	}
	manifest := e.before.Manifest.fill(e.now.Manifest)
	if o.IsComplete && !h.followsLockOut() { // this run may be unable to end the hold of a lock-out
		manifest = e.now.Manifest.fill(e.before.Manifest)
	}
	h.Digests = Digests{Manifest: manifest, ByID: byID}
	if h.Cause != nil && o.IsComplete {
		h.Cause = h.Cause.dropMissingChecks(o.Whole)
	}
}
