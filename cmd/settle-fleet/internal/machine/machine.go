// Package machine keeps what one machine's agent remembers: its identity, the
// releases that it has taken up, and what it has told. Every change is a file
// that is written beside its place, synced and renamed, so that a kill at any
// instant leaves the old state or the new one.
package machine

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/spool"
	"github.com/settle-cm/settle/providers/replace"
)

// State is the agent's state directory.
type State struct{ Dir string }

// Identity tells two machines apart that have the same name. It is made
// together with the state directory.
type Identity struct {
	Instance string   `json:"instance"`
	Adopted  []string `json:"adopted,omitempty"` // instances that this machine replaces
}

// Open makes the state directory when it is missing and returns the identity.
func Open(dir string) (*State, *Identity, error) {
	s := &State{Dir: dir}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, nil, fmt.Errorf("make state directory: %w", err)
	}
	id, err := s.Identity()
	if errors.Is(err, fs.ErrNotExist) {
		random := make([]byte, 8)
		_, _ = rand.Read(random) // never fails
		id.Instance = hex.EncodeToString(random)
		err = s.SaveIdentity(id)
	}
	if err != nil {
		return nil, nil, err
	}
	return s, id, nil
}

// Identity returns the identity of this machine. settle-fleet adopt changes it while an agent works.
func (s *State) Identity() (*Identity, error) {
	id := &Identity{}
	return id, s.read("machine.json", id)
}

// Replaces reports whether this machine was told to take another instance's place.
func (id *Identity) Replaces(instance string) bool { return slices.Contains(id.Adopted, instance) }

// SaveIdentity keeps the identity.
func (s *State) SaveIdentity(id *Identity) error { return s.write("machine.json", id) }

// ErrLocked is returned when another agent works with the same state directory.
var ErrLocked = errors.New("another agent is using this state directory")

// Lock keeps other agents out until the returned function is called. With wait
// it waits for the lock, else it returns ErrLocked.
func (s *State) Lock(wait bool) (unlock func(), err error) {
	unlock, err = replace.Lock(filepath.Join(s.Dir, "lock"), wait)
	if errors.Is(err, replace.ErrLocked) {
		err = ErrLocked
	}
	if err != nil {
		return nil, fmt.Errorf("lock state directory %s: %w", s.Dir, err)
	}
	return unlock, nil
}

// RemoveLeftovers removes the temporary files of killed agents, at the top and of a release name.
func (s *State) RemoveLeftovers(name string) {
	replace.Sweep(s.Dir)
	replace.Sweep(s.nameDir(name))
}

// Known returns the stored record of a release name.
func (s *State) Known(name string) (release.Known, error) {
	known := release.Known{Kept: map[int64]string{}}
	err := s.read(filepath.Join("releases", name, "known.json"), &known)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return known, err
}

// SaveKnown stores the record of a release name.
func (s *State) SaveKnown(name string, known release.Known) error {
	if err := os.MkdirAll(s.nameDir(name), 0o700); err != nil {
		return fmt.Errorf("save state: %w", err)
	}
	return s.write(filepath.Join("releases", name, "known.json"), known)
}

// Told returns the last report that was sent for a release name.
func (s *State) Told(name string) (told spool.Told, err error) {
	err = s.read(filepath.Join("releases", name, "told.json"), &told)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return told, err
}

// SaveTold stores the last report that was sent for a release name.
func (s *State) SaveTold(name string, told spool.Told) error {
	return s.write(filepath.Join("releases", name, "told.json"), told)
}

// Marks returns the runs that were told last before the manifest of a release name was renamed.
func (s *State) Marks(name string) (runs []string, err error) {
	err = s.read(filepath.Join("releases", name, "marks.json"), &runs)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return runs, err
}

// MarkTold adds the run that was told last to the marks.
func (s *State) MarkTold(name string) error {
	told, err := s.Told(name)
	if err != nil {
		return err
	}
	runs, err := s.Marks(name)
	if err != nil || slices.Contains(runs, told.Run) {
		return err
	}
	return s.write(filepath.Join("releases", name, "marks.json"), append(runs, told.Run))
}

// ReadJSON reads a file of the state directory into a value.
func (s *State) ReadJSON(name string, into any) error { return s.read(name, into) }

// WriteJSON replaces a file of the state directory.
func (s *State) WriteJSON(name string, value any) error { return s.write(name, value) }

func (s *State) nameDir(name string) string { return filepath.Join(s.Dir, "releases", name) }

func (s *State) read(name string, into any) error {
	path := filepath.Join(s.Dir, name)
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, into)
	}
	if err != nil {
		return fmt.Errorf("read state %s: %w", path, err)
	}
	return nil
}

func (s *State) write(name string, value any) error {
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return fmt.Errorf("save state: %w", err)
	}
	path := filepath.Join(s.Dir, name)
	if err := replace.File(path, append(text, '\n'), 0o600); err != nil {
		return fmt.Errorf("save state %s: %w", path, err)
	}
	return nil
}
