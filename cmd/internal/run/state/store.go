// Package state finds the state of a manifest for a command, words its errors, and reads and writes saved plans.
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

// Locate returns where the state of an identity is. For a name that a manifest has given up, that is under the new name.
func Locate(dir, identity string) (journal.Store, error) {
	dir, err := journal.Dir(dir, os.Getenv, os.Geteuid())
	store := journal.Store{Dir: dir, Identity: identity, Alive: proc.Alive, Boot: proc.BootID()}
	if err != nil || identity == "" {
		return store, err
	}
	return store.FollowRenames(), nil
}

// LocateRenamed is Locate for a manifest that may have a former name. The state stays under that name until an apply takes it over.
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

// DescribeProcess returns this process as the holder of the lock.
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

// Refuse returns an error of the state as a refusal with its exit code, and nil
// for nil.
func Refuse(err error) *exit.Refusal {
	if err == nil {
		return nil
	}
	if _, ok := errors.AsType[*journal.Held](err); ok {
		return &exit.Refusal{Code: exit.Later, Err: err, Topic: "state"}
	}
	return &exit.Refusal{Code: exit.Unwritten, Err: err, Topic: "state"}
}

// DescribeLostJournal returns the warning about a journal that is gone while reports of
// its runs are there.
func DescribeLostJournal(dir string) string {
	return "the journal in " + dir + " is empty or gone, and reports of earlier runs are there: " + LostRefreshes
}

// LostRefreshes says what follows from a missing state.
const LostRefreshes = "if a run has ended before a restart or another refresh, settle cannot make up for it"

// SuggestLockTimeout returns the suggestion to wait for a lock. It is empty when the
// user has waited already.
func SuggestLockTimeout(timeout time.Duration) string {
	if timeout > 0 {
		return ""
	}
	return "; --lock-timeout TIME waits for it"
}
