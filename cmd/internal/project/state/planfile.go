package state

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/replace"
)

// ReadPlan returns the JSON in a file saved by plan --out, or nil if the file is not a single JSON value.
func ReadPlan(path string) ([]byte, *exit.Refusal) {
	f, err := os.Open(path)
	var text json.RawMessage
	if err == nil {
		defer f.Close()
		d := json.NewDecoder(bounded.NewReader(f, bounded.Plan)) // streaming, so that an endless device fails immediately
		if err = d.Decode(&text); err == nil && d.More() {
			text = nil // trailing data: not written by settle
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

// DecodePlan decodes the saved plan for one machine.
func DecodePlan(path string, text []byte) (*model.SavedPlan, *exit.Refusal) {
	var saved model.SavedPlan
	if json.Unmarshal(text, &saved) != nil || saved.Schema != model.SavedSchema {
		return nil, exit.Refuse(exit.Stale, "read plan %s: it is not a plan that this version of settle has saved: make a new one with settle plan --out", path).See("reference#saved-plans")
	}
	if refused := CheckPlanVersion(path, saved.Version); refused != nil {
		return nil, refused
	}
	return &saved, nil
}

var tooOldVersion = model.Pattern(`^v?0\.([1-9]|1[01])\.`)

// CheckPlanVersion refuses a plan that settle 0.11 or earlier saved, because those releases planned by other rules.
func CheckPlanVersion(path, savedBy string) *exit.Refusal {
	if tooOldVersion().MatchString(savedBy) {
		return RefuseStale(path, "it was saved by settle "+savedBy+", and this version applies only plans of 0.12 or later")
	}
	return nil
}

// FindManifest returns the path of a saved plan's manifest. If the path as originally given does not exist, it uses the
// directory where the plan was made.
func FindManifest(saved *model.SavedPlan) string {
	if _, err := os.Stat(saved.Manifest); errors.Is(err, fs.ErrNotExist) && saved.Manifest != "-" {
		return filepath.Join(saved.Dir, filepath.Base(saved.Manifest))
	}
	return saved.Manifest
}

// WritePlan atomically writes a saved plan to path. Only the owner can read the file.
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

// writePlan atomically replaces the file or symlink at path with text.
func writePlan(path string, text []byte) error {
	dir, name := filepath.Split(path)
	dir, release, err := files.Pin(dir + ".")
	if err != nil {
		return err
	}
	defer release()
	return replace.File(dir+"/"+name, text, 0o600)
}

// RefuseOtherState refuses a saved plan that was made with a different state directory's HMAC key, so that none of its
// digests can be compared.
func RefuseOtherState(file, planned, now string) *exit.Refusal {
	cause := "it was made with the state directory " + planned + ", and this run has " + now
	if planned == now {
		cause = "it was made with another state in " + now + ": on another machine, or before that directory was lost"
	}
	return exit.Refuse(exit.Stale, "the plan %s no longer holds: %s; plan and apply need the same state directory", file, cause).See("reference#saved-plans")
}

// RefuseStale refuses a saved plan that is out of date, and suggests making a new plan.
func RefuseStale(file, cause string) *exit.Refusal {
	return exit.Refuse(exit.Stale, "the plan %s no longer holds: %s; make a new one with settle plan --out", file, cause).See("reference#saved-plans")
}
