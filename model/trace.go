package model

import "slices"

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
	TracePassed                   // of a removal: what it spares now belongs to this object, which counts as created
	TraceSeen                     // it is there as declared; this changes a record only for a resource with own
)

// Leftover is something that settle has created, and that no resource owns any more.
type Leftover struct {
	ID string // of the resource that owned it
	Object
	Part   string   // the key of a Piece is replaced by a digest
	Proofs []string // the last one is the newest; there are several after a killed run
	Backup bool     // the resource had backup: true
	Found  bool     // see Creation.IsForeign
	Own    bool     // as in Creation
	// Edition is that of the present manifest.
	Edition int
	IsStep  bool // this run removes it, unless its Check keeps it; else Check only tells whether it is gone
}

// Keeper is a Spec whose claims do not tell all of its records.
type Keeper interface {
	// Keeps reports whether the resource declares what a record describes. It is asked about the
	// copies below a directory that it fills, and about unclaimed pieces of a file that it edits.
	Keeps(left Leftover) bool
}

// The parts of traces for paths that a resource makes without owning them.
const (
	PartParent = "parent" // a missing directory above its path, or the missing file of its piece
	PartCopy   = "copy"   // an entry of its tree
)

// ProofOfDirectory is the proof of a directory, which is removed only when it is empty.
const ProofOfDirectory = "directory"

// Creation is the journal's record of an object that settle has created.
type Creation struct {
	ID string `json:"id,omitempty"` // of the resource that owned it last; "" drops the record
	Object
	Part        string   `json:"part,omitempty"`   // as in Leftover
	Proofs      []string `json:"proofs,omitempty"` // as in Leftover
	Found       bool     `json:"found,omitempty"`  // see TraceFound
	Backup      bool     `json:"backup,omitempty"`
	Subscribers []string `json:"subscribers,omitempty"` // of the resource
	After       []string `json:"after,omitempty"`       // ids of the resources that it depended on
	Settings    []string `json:"settings,omitempty"`    // NAME=DIGEST for each of Resource.Settings
	Rival       string   `json:"rival,omitempty"`       // another manifest file of the same name that owns it
	Dependents  []string `json:"dependents,omitempty"`  // ids of the commands and services that required the resource
	Instances   []string `json:"instances,omitempty"`   // of the resource
	Restarts    []string `json:"restarts,omitempty"`    // those of Subscribers that named the resource in restart_on
	Left        int64    `json:"left,omitempty"`        // when an apply first found it without an owner, in Unix nanoseconds
	Keep        bool     `json:"keep,omitempty"`        // the resource had keep: true, so a purge leaves the path
	Restored    bool     `json:"restored,omitempty"`    // settle restore has put it back, and no resource has declared it since
	Own         bool     `json:"own,omitempty"`         // the resource had own: true, so pruning removes the object despite Found
}

// IsForeign reports whether settle has neither created the object nor been told to own it.
func (c *Creation) IsForeign() bool { return c.Found && !c.Own }

// IsBaseline reports whether the record only says that a unit ran, or was enabled, before settle
// acted on it. A later start then repairs the unit, and creates nothing. It is never left behind.
func (c *Creation) IsBaseline() bool { return c.IsForeign() && c.Kind == ObjectUnit }

// CreationKey identifies the record of a creation.
type CreationKey struct {
	Object
	Part string `json:"part,omitempty"`
}

// Key returns the key of the record. A path has one record, and one for each of its pieces.
func (c *Creation) Key() CreationKey {
	if c.Kind == ObjectPath && !IsPiece(c.Part) {
		return CreationKey{c.Object, Whole}
	}
	return CreationKey{c.Object, c.Part}
}

// Record returns the creation as a line of the journal. It is the last state of no resource,
// which earlier releases skip. They would refuse a journal with a new kind of record.
func (c *Creation) Record() Record { return Record{Kind: RecordLastState, Creation: c} }

// creations are the records of a replay, in the order of creation.
type creations struct {
	list []*Creation // nil for a dropped one
	at   map[CreationKey]int

	suspended []Suspension
}

func (s *creations) add(c *Creation) {
	key := c.Key()
	at, known := s.at[key]
	switch {
	case c.ID == "" && known:
		s.list[at] = nil
		delete(s.at, key)
		s.suspended = slices.DeleteFunc(s.suspended, func(u Suspension) bool { return u.Of == key })
	case c.ID == "":
	case known:
		s.list[at] = c
	default:
		if s.at == nil {
			s.at = map[CreationKey]int{}
		}
		s.at[key], s.list = len(s.list), append(s.list, c)
	}
}

// forget drops the records of a resource, or all of them for the id "".
func (s *creations) forget(id, alias string) {
	for _, c := range s.list {
		if c != nil && (id == "" || c.ID == id || c.ID == alias) {
			s.add(&Creation{Object: c.Object, Part: c.Part})
		}
	}
}

// LeftBehind is an object of a report that no resource owns any more, and that is still there.
type LeftBehind struct {
	ID     string `json:"id"` // of the resource that owned it
	Object Object `json:"object"`
	Kept   string `json:"kept,omitempty"`  // why pruning does not remove it
	Moved  bool   `json:"moved,omitempty"` // it is never removed, and its resource now has another place
	// InvalidType says that Kept is a problem in the folder of its type.
	InvalidType bool `json:"invalid_type,omitempty"`
	// WaitsFor is the id of the resource whose failure has put off the removal.
	WaitsFor string `json:"waits_for,omitempty"`
	// IsGate says that its type has refused a removal that can close a login, as that of a firewall rule.
	IsGate bool `json:"gate,omitempty"`
	// IsOfOther says that another manifest of the machine declares the object.
	IsOfOther bool `json:"other_manifest,omitempty"`
	// IsNew says that this apply is the first to keep such an object.
	IsNew bool `json:"new,omitempty"`
}
