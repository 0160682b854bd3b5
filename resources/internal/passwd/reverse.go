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

// Subject returns an account as the subject of a change. The reversers have the names of the kinds.
func Subject(account model.Object) model.Subject {
	s := model.Subject{Object: account, Reverser: account.Kind, IsGate: true}
	if account.Kind == model.ObjectUser {
		s.Account = account.Name
	}
	return s
}

// NeedsReversal reports whether the change has to say how it is taken back.
func (c *Change) NeedsReversal() bool { return c.ask.NeedsReversal && c.Action != model.NoAction }

// Describe reads the accounts anew, and describes what find returns. That is nil for an absent account.
func Describe[T any](ctx context.Context, db *Database, names Names, find func(*Table) (*T, error)) (model.Description, error) {
	db.changing.Lock()
	defer db.changing.Unlock()
	db.forget()
	t, err := db.Read(ctx, model.Ask{}, names)
	if err != nil {
		return model.Description{}, err
	}
	found, err := find(t)
	if err != nil {
		return model.Description{}, err
	}
	state, err := json.Marshal(found)
	return model.Description{IsAbsent: found == nil, State: state, Sum: fmt.Sprintf("%x", sha256.Sum256(state))}, err
}

// Return returns the step that compares an account with its description.
func Return[T any](db *Database, r model.Return, names Names, decide func(*T, *Table, *model.Foresight, *Change) error) model.Spec {
	return (&Spec{DB: db, Account: r.Object, Names: names, Decide: func(t *Table, ahead *model.Foresight, c *Change) error {
		var former T
		err := json.Unmarshal(r.Former.State, &former)
		if err != nil {
			return fmt.Errorf("read the description of %s: %w", r.Object, err)
		}
		return decide(&former, t, ahead, c)
	}}).Drive()
}

// Leave drops the work of a change, and says why the account stays as it is.
func (c *Change) Leave(reason string) {
	c.Decision, c.Programs = model.Decision{Keep: reason}, nil
}

// Displace notes that another account goes, because it has the id. A step with a secret shows no diff, so this is a cause.
func (c *Change) Displace(other model.Object) {
	c.Causes = append(c.Causes, model.Cause{Kind: model.CauseUnwanted, Object: c.Account, Property: "the " + other.Kind + " " + other.Name + " with its id"})
	c.Leaves = append(c.Leaves, model.Outcome{Object: other, Absent: true})
}

// Regroup notes the groups that an undo gives back to a user. The files of sshd return before them.
func (db *Database) Regroup(user string, groups []string) { db.returning.Store(user, groups) }

// FindReturningGroups returns what Regroup has noted.
func (db *Database) FindReturningGroups(user string) (groups []string, isNoted bool) {
	value, isNoted := db.returning.Load(user)
	groups, _ = value.([]string)
	return groups, isNoted
}

// Depart notes that an undo removes an account with one of the proofs. It would go last, but gives its id to an account that returns.
func (db *Database) Depart(account model.Object, proofs []string) {
	db.departing.Store(account, proofs)
}

// Departs reports whether the undo removes the account with this id.
func (db *Database) Departs(account model.Object, id uint32) bool {
	value, _ := db.departing.Load(account)
	proofs, _ := value.([]string)
	return IsProof(proofs, id)
}

// ListRanges returns the ranges of a user in /etc/subuid or /etc/subgid, as usermod takes them.
func ListRanges(file, user string) (ranges []string) {
	text, _ := os.ReadFile(file) // a machine may have none
	for _, f := range records(string(text), 3) {
		first, hasFirst := ParseID(f[1])
		count, _ := ParseID(strings.TrimSpace(f[2]))
		if f[0] == user && hasFirst && count > 0 {
			ranges = append(ranges, FormatID(first)+"-"+FormatID(first+count-1))
		}
	}
	return ranges
}
