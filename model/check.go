package model

import (
	"context"
	"slices"
	"time"
)

// CheckPrefix begins the id of a check. Checks are no resources, and a type may be named check.
const CheckPrefix = "check:"

// DefaultPatience is how long settle keeps asking what has become worse, before it undoes.
const DefaultPatience = 30 * time.Second

// Check is a command, or a request for a URL, that says whether the machine does its job.
type Check struct {
	ID string // check:NAME; in a type the name begins with the id of the instance
	Pos
	Spec     FactReader // it passes with a Reading without an error; nil while it waits for a fact
	Tries    int        // at least 1
	TrySleep time.Duration
	Patience time.Duration
	Covers   []string // ids of the resources that go back when it has become worse; nil for all
	Undoes   bool     // false: it only fails the run

	// CoversAll says that the whole run goes back. Covers then names only the resources that the check is about.
	CoversAll bool

	Passes      int  // how many good answers in a row it needs; 0 counts as 1
	HasPatience bool // Patience is written out, so it also applies to a check that has not passed before the run
	// Sum is a digest of the check as it is written, and of its patience, tries and passes. It is "" while it waits for a fact.
	Sum string

	Digests CheckDigests
}

// ListUndone returns the ids of the resources that go back when the check has become worse, or nil for all.
func (c *Check) ListUndone() []string {
	if c.CoversAll {
		return nil
	}
	return c.Covers
}

// StorableCheck is the Spec of a check that a later run can ask without this manifest.
type StorableCheck interface {
	// Form returns all that the check asks, and how. It is equal for equal questions, and may hold secrets.
	Form() []byte
}

// Sign is what a type knows about the health of the machine without being told: whether a
// service runs, or whether the caller may use sudo.
type Sign struct {
	ID      string // of the service, which is all that it covers; or that of a check, which covers the run
	Err     error  // nil when it passes
	IsYoung bool   // it has passed for too short a time to count as having passed
	IsFinal bool   // its failure does not pass by itself, so it is not asked again
	Account string // the user who is locked out when it fails
	// Started is when the process of a service began. It is zero where that is not known.
	Started time.Time
}

// LockOut says how an object keeps everybody from logging in: now, or after the next start of sshd. Both may be nil.
type LockOut struct {
	Now, Later error
	Reached    []string // from where sshd can be reached, in the words of the type
}

// Reach says from where sshd admits a user.
type Reach interface {
	// ListSources returns the patterns of addresses that it tells apart. Those that it refuses begin with "!".
	ListSources() []string
	// Keeps reports whether it admits all that an earlier result of ListSources did.
	Keeps(former []string) bool
	// Admits reports whether it admits an address, or all of a pattern.
	Admits(source string) bool
	// ListClients returns the addresses of the caller and of the user's last logins.
	ListClients(context.Context) []string
}

// Admin says whether a user can log in over ssh and become root.
type Admin struct {
	Name      string
	Err       error  // nil when it can
	IsClosed  bool   // the account has expired, or has no shell, key or password for it
	IsExpired bool   // as by locked: true
	Excludes  string // the setting of sshd that keeps it out, from the address of the caller if there is one
	Reach     Reach  // nil when it cannot log in
	HasSu     bool   // it is root, and another user can log in and give its password to su
}

// The ids of the checks that settle has itself.
const (
	CheckAdmin = CheckPrefix + "settle/admin"
	CheckSudo  = CheckPrefix + "settle/sudo"
	CheckLogin = CheckPrefix + "settle/login"
	// CheckPort tells of a lock-out to come: the run has given sshd a port that its socket has not opened, or that a firewall closes.
	CheckPort = CheckPrefix + "settle/port"
)

// CheckStatus is the answer of a check.
type CheckStatus string

// The answers of a check.
const (
	CheckPassed  CheckStatus = "passed"
	CheckFailed  CheckStatus = "failed"
	CheckUnasked CheckStatus = "not_asked" // it waits for a fact, or the run has --no-guards or was stopped
)

// CheckReport is a check in a report. Its texts are redacted.
type CheckReport struct {
	ID string `json:"id"`
	Pos
	Status     CheckStatus `json:"status"`
	Reason     string      `json:"reason"`               // why it fails
	Before     CheckStatus `json:"before,omitempty"`     // the run's first change
	AfterUndo  CheckStatus `json:"after_undo,omitempty"` // only after an automatic undo
	DurationMS int64       `json:"duration_ms"`
	// IsEdited says that the check fails in its new form before the run too. Before and AfterUndo are
	// then the answers of its former form.
	IsEdited bool `json:"edited,omitempty"`
	// IsEarly says that no apply has asked the check yet, and that the plan creates a part of its instance.
	// People are not told that it fails.
	IsEarly bool `json:"-"`
}

// CountFailedChecks returns how many checks of the report have failed.
func (r *Report) CountFailedChecks() (n int) {
	for i := range r.Checks {
		if r.Checks[i].Status == CheckFailed {
			n++
		}
	}
	return n
}

// ListEarlyChecks returns the ids of the checks with IsEarly.
func (r *Report) ListEarlyChecks() (ids []string) {
	for i := range r.Checks {
		if r.Checks[i].IsEarly {
			ids = append(ids, r.Checks[i].ID)
		}
	}
	return ids
}

// MarkEarlyChecks reverses ListEarlyChecks for a report that was read from JSON.
func (r *Report) MarkEarlyChecks(ids []string) {
	for i := range r.Checks {
		r.Checks[i].IsEarly = slices.Contains(ids, r.Checks[i].ID)
	}
}
