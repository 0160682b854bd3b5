package backup

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
)

// savedRecord is one JSON line in the file files.BackupRecords.
type savedRecord struct {
	Identity string          `json:"identity"`
	Creation *model.Creation `json:"creation"`
}

// SaveRecord stores the ownership record of a removed path in the backup in dir, if the backup has a copy of that path.
func SaveRecord(dir, identity string, c *model.Creation) error {
	if dir == "" || c.Kind != model.ObjectPath || c.IsForeign() || !files.Exists(filepath.Join(dir, c.Name)) {
		return nil
	}
	file, err := os.OpenFile(filepath.Join(dir, files.BackupRecords), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(file).Encode(savedRecord{identity, c}), file.Close())
}

// ListRecords returns the saved ownership records of the restored items, and the identity of the manifest that owned them.
func ListRecords(dir string, items []Item) (identity string, records []*model.Creation) {
	text, _ := os.ReadFile(filepath.Join(dir, files.BackupRecords)) // most backups have no records
	isBack := map[string]bool{}
	for _, item := range items {
		isBack[item.Path] = item.Status == Restored || item.Status == Unchanged && !item.IsAbove
	}
	for line := range bytes.Lines(text) {
		var saved savedRecord
		if json.Unmarshal(line, &saved) == nil && saved.Creation != nil && isBack[saved.Creation.Name] { // a crash may truncate a line
			saved.Creation.Left, saved.Creation.Restored = 0, true
			identity, records = saved.Identity, append(records, saved.Creation)
		}
	}
	return identity, records
}
