package state

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/replace"
)

// ReadPlan returns the JSON of a file that plan --out has saved, and nil for a file with something else.
func ReadPlan(path string) ([]byte, *exit.Refusal) {
	f, err := os.Open(path)
	var text json.RawMessage
	if err == nil {
		defer f.Close()
		d := json.NewDecoder(bounded.NewReader(f, bounded.Plan)) // a device that never ends is no JSON at once
		if err = d.Decode(&text); err == nil && d.More() {
			text = nil // something follows: another program wrote it
		}
	}
	if bounded.IsTooLarge(err) {
		return nil, exit.Refuse(exit.Stale, "read plan %s: %w", path, err)
	}
	if _, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, exit.Refuse(exit.Unreadable, "read plan %s: %w", path, argfiles.ExplainError(err, ": make it with settle plan --out"))
	}
	return text, nil
}

// DecodePlan decodes the plan of one machine. version is that of this program.
func DecodePlan(path string, text []byte, version string) (*model.SavedPlan, *exit.Refusal) {
	var saved model.SavedPlan
	if json.Unmarshal(text, &saved) != nil || saved.Schema != model.SavedSchema {
		return nil, exit.Refuse(exit.Stale, "read plan %s: it is not a plan that this version of settle has saved: make a new one with settle plan --out", path).See("reference#saved-plans")
	}
	if saved.Files == nil { // the first release wrote the same schema, with sums that have no key
		return nil, exit.Refuse(exit.Stale, "read plan %s: an earlier release of settle saved it, and version %s cannot compare it with the manifest: make a new one with settle plan --out", path, version).See("reference#saved-plans")
	}
	return &saved, nil
}

// FindManifest returns the path of the manifest of a saved plan: as it was given, or, from
// another directory, where the plan was made.
func FindManifest(saved *model.SavedPlan) string {
	if _, err := os.Stat(saved.Manifest); errors.Is(err, fs.ErrNotExist) && saved.Manifest != "-" {
		return filepath.Join(saved.Dir, filepath.Base(saved.Manifest))
	}
	return saved.Manifest
}

// WritePlan replaces an older plan whole. Only the user may read the file.
func WritePlan[P any](path string, saved *P) error {
	// For root the rename would succeed and replace a device such as /dev/null.
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("save plan %s: it is not a regular file: name another one", path)
	}
	text, err := json.MarshalIndent(saved, "", "  ")
	if err != nil {
		return fmt.Errorf("save plan %s: %w", path, err)
	}
	if err := writePlan(path, append(text, '\n')); err != nil {
		return fmt.Errorf("save plan %s: %w", path, replace.ExplainError(err))
	}
	return nil
}

// writePlan replaces the file or link at a path by a plan.
func writePlan(path string, text []byte) error {
	dir, name := filepath.Split(path)
	dir, release, err := files.Pin(dir + ".")
	if err != nil {
		return err
	}
	defer release()
	return replace.File(dir+"/"+name, text, 0o600)
}

// RefuseOtherState refuses the plan in a file because it was made with another key than that of
// the state directory. None of its sums can be compared then.
func RefuseOtherState(file, planned, now string) *exit.Refusal {
	cause := "it was made with the state directory " + planned + ", and this run has " + now
	if planned == now {
		cause = "it was made with another state in " + now + ": on another machine, or before that directory was lost"
	}
	return exit.Refuse(exit.Stale, "the plan %s no longer holds: %s; plan and apply need the same state directory", file, cause).See("reference#saved-plans")
}

// RefuseStale refuses the plan in a file that no longer holds, and says how to get a new one.
func RefuseStale(file, cause string) *exit.Refusal {
	return exit.Refuse(exit.Stale, "the plan %s no longer holds: %s; make a new one with settle plan --out", file, cause).See("reference#saved-plans")
}
