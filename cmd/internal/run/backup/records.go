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

// savedRecord is a line of files.BackupRecords.
type savedRecord struct {
	Identity string          `json:"identity"`
	Creation *model.Creation `json:"creation"`
}

// SaveRecord adds the record of a path that has gone to the backup in dir, if that has a copy of the path.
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

// ListRecords returns the records of the items that are back, and the identity of their manifest.
func ListRecords(dir string, items []Item) (identity string, records []*model.Creation) {
	text, _ := os.ReadFile(filepath.Join(dir, files.BackupRecords)) // most backups have none
	isBack := map[string]bool{}
	for _, item := range items {
		isBack[item.Path] = item.Status == Restored || item.Status == Unchanged && !item.IsAbove
	}
	for line := range bytes.Lines(text) {
		var saved savedRecord
		if json.Unmarshal(line, &saved) == nil && saved.Creation != nil && isBack[saved.Creation.Name] { // a crash may cut a line
			saved.Creation.Left, saved.Creation.Restored = 0, true
			identity, records = saved.Identity, append(records, saved.Creation)
		}
	}
	return identity, records
}
