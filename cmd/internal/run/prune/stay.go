package prune

// Stay says why an object stays although it has left the manifest. The zero value is no reason.
type Stay struct {
	Why  Why
	ID   string // of the resource or check that is the cause, if there is one
	Text string // the words of the report
}

// IsSet reports whether there is a reason.
func (s Stay) IsSet() bool { return s.Why != "" }

// Why names the rule that keeps an object. Code compares it, and no report shows it.
type Why string

// The object is not settle's to remove.
const (
	Unpacked   Why = "unpacked"
	NotCreated Why = "not created"
	Restored   Why = "restored"
)

// The run removes nothing. Package schedule finds these vetoes.
const (
	PartialRun    Why = "partial run"
	ReplacedFact  Why = "replaced fact"
	OtherHostName Why = "other host name"
	NoResources   Why = "no resources"
	UnreadFact    Why = "unread fact"
	BlockedFact   Why = "blocked fact"
)

// The object may lack its owner only in this run.
const (
	MovedFact     Why = "moved fact"
	RivalManifest Why = "rival manifest"
	ReadsEnv      Why = "reads the environment"
	OtherOrigin   Why = "other origin"
	OtherSetting  Why = "other setting"
	EmptiedFile   Why = "emptied file"
	Warned        Why = "warned"
)

// Something else needs the object.
const (
	OtherManifest Why = "other manifest"
	Needed        Why = "needed"
	NeededForHome Why = "needed for its home" // an account that only declared files in its home need
)

// Settle has no way to remove the object.
const (
	TypeRemovesNothing Why = "type removes nothing"
	InvalidType        Why = "invalid type"
	MissingType        Why = "missing type"
	EarlyEdition       Why = "early edition"
)
