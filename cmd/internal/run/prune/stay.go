package prune

import "github.com/settle-cm/settle/model"

// A stayRule returns its reason for an object to stay, or the zero Stay.
type stayRule func(*Records, *Leftover) Stay

// The three tables decide before the walk why an object stays. The first rule that applies gives the reason.
// Only in editions 1 and 2 does one reason override them all: these prune no membership and no keys.
// An object that none keeps gets a removal, and package walk may still keep it at its turn.

// stayRules are asked for each leftover.
var stayRules = []stayRule{
	(*Records).findForeign,  // settle has only found or unpacked it
	(*Records).findRestored, // settle restore has put it back
	(*Records).findDoubt,    // one of doubtRules applies
	(*Records).findNeed,     // a resource or another manifest needs it
}

// doubtRules find that an object may lack its owner only in this run. A purge spares such an object too.
var doubtRules = []stayRule{
	(*Records).findMovedFact,    // a declared fact may have another value
	(*Records).findVeto,         // the whole run removes nothing: see vetoRules in package schedule
	(*Records).findRival,        // another manifest file of the same name has created it
	(*Records).findEnvCondition, // its resource is off by the environment
	(*Records).findOtherSetting, // it was applied with another variable or environment, or from another directory
	(*Records).findEmptiedFile,  // a file of values or resources has lost its content
	(*Records).findWarning,      // the loader warns of something that decides whether it is declared
}

// typeRules are asked for a leftover that stayRules do not keep, and for which no type has made a removal.
var typeRules = []stayRule{
	(*Records).findPassiveType, // its type removes nothing
	(*Records).findInvalidType, // the folder of its type has a problem
	(*Records).findMissingType, // that folder is gone
}

// decideStay sets why a leftover stays, and gives it the removal of its type.
func (p *Records) decideStay(l *Leftover) {
	l.doubt = p.ask(doubtRules, l)
	l.IsInDoubt = l.doubt.IsSet()
	l.Stay = p.ask(stayRules, l)
	l.Spec = p.makeRemoval(l)
	if l.Spec == nil && !l.Stay.IsSet() {
		l.Stay = p.ask(typeRules, l)
	}
	if p.isUnprunedAccess(l) { // no other reason matters to the operator
		l.Stay = Stay{Why: EarlyEdition, Text: "only edition 3 prunes that"}
	}
}

// ask returns the reason of the first rule that applies.
func (p *Records) ask(rules []stayRule, l *Leftover) Stay {
	for _, rule := range rules {
		if stay := rule(p, l); stay.IsSet() {
			return stay
		}
	}
	return Stay{}
}

func (p *Records) findForeign(l *Leftover) Stay {
	if !l.IsForeign() {
		return Stay{}
	}
	if l.Kind == model.ObjectPath {
		return Stay{Why: Unpacked, Text: "programs may keep their data among unpacked files"}
	}
	return Stay{Why: NotCreated, Text: "settle did not create it, or not all of it"}
}

func (p *Records) findRestored(l *Leftover) Stay {
	if !l.Restored {
		return Stay{}
	}
	return Stay{Why: Restored, Text: "settle restore has put it back"}
}

// findDoubt makes a reason of the answer of doubtRules. The report of a run that does not prune suggests
// --prune, and gives a reason only for a moved fact or a rival, which that flag would not end.
func (p *Records) findDoubt(l *Leftover) Stay {
	if p.Options.Prune || l.doubt.Why == MovedFact || l.Rival != "" {
		return l.doubt
	}
	return Stay{}
}

func (p *Records) findVeto(*Leftover) Stay { return p.Options.Veto }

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
