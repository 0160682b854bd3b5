package model

// Digest is a hash of a part of a manifest. The zero value means that the part is not known.
// A Digest has no key and can cover a secret, so only a keyed hash of it may be stored or shown.
type Digest [16]byte

// ResourceDigests identify what a resource declares. Both are zero while the resource waits for a fact.
type ResourceDigests struct {
	// Values covers the evaluated properties, including rendered templates. An update of a role can change it.
	Values Digest
	// Inputs covers only what the manifest provides: the resource's own properties, or the
	// properties of the instances that contain it. The text of a type or role does not affect it.
	Inputs Digest
}

// CheckDigests identify what the manifest provides to a check of a type. They are zero for any other check.
type CheckDigests struct {
	Inputs Digest // as in ResourceDigests
	// Properties has a digest for each property of the instance that the check uses, by name.
	// The digest covers the property's text in the manifest, before variables are evaluated.
	Properties map[string]Digest
}

// ManifestDigests identify a manifest without the text of its types and roles, which Manifest.Hash includes.
type ManifestDigests struct {
	Text     Digest   // of the manifest's file and its includes
	Inputs   Digest   // of the evaluated properties of its resources and instances; zero while a fact is unread
	TypeDirs []string // the folders of its types, whose files count as their text
}
