package model

// Trace is the effect of a resource on an object that it owns, or to a part of it. The journal keeps
// it, so that settle can remove what it has created when the resource leaves the manifest.
type Trace struct {
	Object
	Part string // as in Body.Owns, or a part of that
	How  TraceKind
	// Proof is a short text by which the type recognises its work later: a keyed digest, an
	// id. It never holds content. "" says that the type has none.
	Proof string
}

// TraceKind says how a resource has treated an object.
type TraceKind uint8

// The kinds of traces.
const (
	TraceChanged TraceKind = iota // it was there: Proof replaces that of a record, and makes none
	TraceCreated                  // it was not there, so settle may remove it later
	TraceFound                    // settle manages it, and reports it as left behind, but never removes it
	TraceGone                     // it is removed as declared, and so is its record
)

// Leftover is something that settle has created, and that no resource owns any more.
type Leftover struct {
	ID string // of the resource that owned it
	Object
	Part   string   // the key of a Piece is replaced by a digest
	Proofs []string // the last one is the newest; there are several after a killed run
	Backup bool     // the resource had backup: true
}
