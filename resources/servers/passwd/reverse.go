package passwd

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Subject returns the undo target for an account. Its reverser is named after the account's kind.
func Subject(account model.Object) model.UndoTarget {
	s := model.UndoTarget{Object: account, Reverser: account.Kind, IsGate: true}
	if account.Kind == model.ObjectUser {
		s.Account = account.Name
	}
	return s
}

// NeedsReversal reports whether c.Reversal must be set, so that the change can be rolled back.
func (c *Change) NeedsReversal() bool { return c.ask.NeedsReversal && c.Action != model.NoAction }

// Describe rereads the accounts, and returns the result of find as an undo snapshot. find returns nil for an absent
// account.
func Describe[T any](
	ctx context.Context, db *Database, names Names, find func(*Table) (*T, error),
) (model.Snapshot, error) {
	db.changing.Lock()
	defer db.changing.Unlock()
	db.forget()
	t, err := db.Read(ctx, model.Ask{}, names)
	if err != nil {
		return model.Snapshot{}, err
	}
	found, err := find(t)
	if err != nil {
		return model.Snapshot{}, err
	}
	state, err := json.Marshal(found)
	return model.Snapshot{IsAbsent: found == nil, State: state, Sum: fmt.Sprintf("%x", sha256.Sum256(state))}, err
}

// Return returns the undo step for an account, which decodes the snapshot and passes it to decide.
func Return[T any](
	db *Database, r model.Return, names Names, decide func(*T, *Table, *model.PlannedState, *Change) error,
) model.Spec {
	compare := func(t *Table, ahead *model.PlannedState, c *Change) error {
		var former T
		err := json.Unmarshal(r.Former.State, &former)
		if err != nil {
			return fmt.Errorf("read the undo snapshot of %s: %w", r.Object, err)
		}
		return decide(&former, t, ahead, c)
	}
	return (&Spec{DB: db, Account: r.Object, Names: names, Decide: compare}).Drive()
}

// Leave cancels the change, and records the reason why the account is kept as it is.
func (c *Change) Leave(reason string) {
	c.Decision, c.Programs = model.Decision{Keep: reason}, nil
}

// Displace records that the account other is removed to free its id. This is reported as a cause, since a step with a
// secret shows no diff.
func (c *Change) Displace(other model.Object) {
	c.Causes = append(c.Causes, model.Cause{Kind: model.CauseUnwanted, Object: c.Account, Property: "the " + other.Kind + " " + other.Name + " with its id"})
	c.Leaves = append(c.Leaves, model.Outcome{Object: other, Absent: true})
}

// Regroup records the groups that an undo will restore for a user. The sshd files are restored earlier, and their lockout
// check needs these groups.
func (db *Database) Regroup(user string, groups []string) { db.returning.Store(user, groups) }

// FindReturningGroups returns what Regroup has noted.
func (db *Database) FindReturningGroups(user string) (groups []string, isNoted bool) {
	value, isNoted := db.returning.Load(user)
	groups, _ = value.([]string)
	return groups, isNoted
}

// Depart records that an undo will remove an account if it matches proofs. Removals normally run last, but a restored
// account may need the id earlier.
func (db *Database) Depart(account model.Object, proofs []string) {
	db.departing.Store(account, proofs)
}

// Departs reports whether the undo removes the account with this id.
func (db *Database) Departs(account model.Object, id uint32) bool {
	value, _ := db.departing.Load(account)
	proofs, _ := value.([]string)
	return IsProof(proofs, id)
}

// ListRanges returns a user's ranges in /etc/subuid or /etc/subgid, in usermod's FIRST-LAST format.
func ListRanges(file, user string) (ranges []string) {
	text, _ := os.ReadFile(file) // the file may be missing
	for _, f := range records(string(text), 3) {
		first, hasFirst := ParseID(f[1])
		count, _ := ParseID(strings.TrimSpace(f[2]))
		if f[0] == user && hasFirst && count > 0 {
			ranges = append(ranges, FormatID(first)+"-"+FormatID(first+count-1))
		}
	}
	return ranges
}
