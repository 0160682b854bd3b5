package model

// Digest is a hash of part of a manifest. The zero value means unknown. A Digest is unkeyed and may cover a secret, so only
// an HMAC of it may be stored or shown.
type Digest [16]byte

// ResourceDigests fingerprint a resource's declaration. Both are zero while the resource depends on an unread fact.
type ResourceDigests struct {
	// Values covers the evaluated properties, including rendered templates. A role update can change it.
	Values Digest
	// Inputs covers only what the manifest provides: the resource's own properties or, inside a role, the role instance's
	// properties. A role update does not change it.
	Inputs Digest
}

// CheckDigests fingerprint the manifest's input to a health check that is defined in a role. They are zero for other
// checks.
type CheckDigests struct {
	Inputs Digest // as in ResourceDigests
	// Properties has a digest for each role instance property that the check uses, by name. It covers the property's text
	// in the manifest, before variables are evaluated.
	Properties map[string]Digest
}

// ManifestDigests fingerprint a manifest. Unlike Manifest.Hash, they exclude the source code of its types and roles.
type ManifestDigests struct {
	Text     Digest   // covers the manifest file and its includes
	Inputs   Digest   // covers the evaluated resources and role instances; zero while a fact is unread
	TypeDirs []string // the type folders, whose files count as the types' source code
	// Instances has the digest of the evaluated properties of each instance that the manifest itself declares, by id.
	Instances map[string]Digest
}
