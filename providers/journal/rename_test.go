package journal

import (
	"os"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
)

func TestARenameIsWholeWhereverItIsKilled(t *testing.T) {
	for name, killed := range map[string]func(from, to Store) error{
		"before it begins": func(_, _ Store) error { return nil },
		"after the marker": func(from, to Store) error { return from.markRenamed(to.Identity) },
		"after making room": func(from, to Store) error {
			if err := from.markRenamed(to.Identity); err != nil {
				return err
			}
			return to.makeRoom(from)
		},
	} {
		t.Run(name, func(t *testing.T) {
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			from := Store{Dir: t.TempDir() + "/state", Identity: "vm"}
			to := from.Named("shop")
			j, err := from.Lock(t.Context(), 0, Holder{Run: "first"})
			check(err)
			check(j.Append([]model.Record{{Kind: model.RecordOwed, Run: "first", ID: "service#a"}}, true))
			check(os.Mkdir(to.Path(), 0o700))
			check(to.pause(Pause{By: "ana"}, false))
			check(killed(from, to))
			if !from.MayGoTo("shop") || from.FollowRenames().Identity != "vm" {
				t.Fatal("the state is not found after the kill")
			}

			check(j.Rename("shop"))
			if _, err := to.Lock(t.Context(), 0, Holder{}); err == nil {
				t.Fatal("the lock is lost")
			}
			check(j.Append([]model.Record{{Kind: model.RecordOwed, Run: "first", ID: "service#b"}}, true))
			check(j.Close())
			snap, err := from.FollowRenames().Read()
			check(err)
			pause, err := to.Paused(time.Now())
			check(err)
			if len(snap.Memory().Owed) != 2 || pause == nil || pause.By != "ana" || from.HasState() {
				t.Errorf("owed: %v, pause: %v, the former name has a state: %t", snap.Memory().Owed, pause, from.HasState())
			}
		})
	}
}
