// Package state contains helpers for a manifest's state, the data that settle stores on a machine between runs. It locates
// the state ([Locate]), maps state errors to exit codes, implements settle forget, and reads and writes saved plans.
//
// Packages run, project and remote and the commands call it. The storage itself is in providers/journal.
package state

import (
	"errors"
	"os"
	"os/user"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/proc"
)

// Locate returns the state store of the manifest with the given identity. If the manifest was renamed, it returns the store
// of the new name.
func Locate(dir, identity string) (journal.Store, error) {
	dir, err := journal.Dir(dir, os.Getenv, os.Geteuid())
	store := journal.Store{Dir: dir, Identity: identity, Alive: proc.Alive, Boot: proc.BootID()}
	if err != nil || identity == "" {
		return store, err
	}
	return store.FollowRenames(), nil
}

// LocateRenamed is like Locate for a manifest with `renamed_from`. The state stays under the previous name until an apply
// moves it.
func LocateRenamed(dir, identity, former string) (journal.Store, error) {
	store, err := Locate(dir, identity)
	if err != nil || former == "" || store.HasState() {
		return store, err
	}
	if old := store.Named(former); old.MayGoTo(identity) {
		return old, nil
	}
	return store, nil
}

// DescribeProcess returns the lock holder record for this process.
func DescribeProcess(run string, since time.Time, labels map[string]string) journal.Holder {
	h := journal.Holder{Process: proc.Identify(os.Getpid()), Run: run, Since: since, Labels: labels}
	if me, err := user.Current(); err == nil {
		h.User = me.Username
	}
	if admin := os.Getenv("SUDO_USER"); admin != "" && admin != h.User {
		h.Admin = admin
	}
	return h
}

// Refuse converts a state error to a refusal with the matching exit code. It returns nil if err is nil.
func Refuse(err error) *exit.Refusal {
	if err == nil {
		return nil
	}
	if _, ok := errors.AsType[*journal.Held](err); ok {
		return &exit.Refusal{Code: exit.Later, Err: err, Topic: "state#one-apply-at-a-time"}
	}
	return &exit.Refusal{Code: exit.Unwritten, Err: err, Topic: "state"}
}

// DescribeLostJournal returns the warning for a missing journal in a state directory that still has reports of earlier
// runs.
func DescribeLostJournal(dir string) string {
	return "the journal in " + dir + " is empty or gone, and reports of earlier runs are there: " + LostRefreshes
}

// LostRefreshes is the message that explains the consequence of a missing state.
const LostRefreshes = "an owed refresh may be lost"

// SuggestLockTimeout returns a hint to use --lock-timeout, or "" if a timeout is already set.
func SuggestLockTimeout(timeout time.Duration) string {
	if timeout > 0 {
		return ""
	}
	return "; --lock-timeout TIME waits for it"
}
