package restore

import (
	"context"
	"errors"
	"time"

	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/model"
)

// restoreRecords adds the restored items' creation records back to the journal, so that a later prune recognizes them as
// created by settle.
func (r Request) restoreRecords(dir string, items []backup.Item) error {
	identity, saved := backup.ListRecords(dir, items)
	if len(saved) == 0 {
		return nil
	}
	store, err := state.Locate(r.StateDir, identity)
	if err != nil {
		return err
	}
	j, err := store.Lock(context.Background(), 0, state.DescribeProcess("", time.Now(), nil)) //nolint:forbidigo // it does not wait
	if err != nil {
		return err
	}
	isKnown := map[model.CreationKey]bool{}
	for _, c := range j.Memory().Creations {
		isKnown[c.Key()] = true
	}
	var records []model.Record
	for _, c := range saved {
		if j.Found && !isKnown[c.Key()] { // writing to a new journal would hide that the state was lost
			records = append(records, c.Record())
		}
	}
	return errors.Join(j.Append(records, true), j.Close())
}
