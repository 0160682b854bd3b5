package origins

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
	diskfiles "github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/replace"
)

// outcome is what a command does with one type.
type outcome int

const (
	added    outcome = iota
	updated          // the folder is replaced
	merged           // upstream changes are merged with local edits
	recorded         // the files need no change, so only the origin is written
	current          // upstream is unchanged
	kept             // a dependency that differs from upstream but is left alone
	skipped          // the folder is missing
)

// Change describes what Add or Update did to one type.
type Change struct {
	name, dir string
	outcome   outcome
	usedBy    string // the role that pulled this type in as a dependency
	former    Origin
	now       present
	offer     offer
	before    *model.Type // previous definition; nil unless a valid type is updated
	unadded   []string    // files of the type that git ignores

	merge merge // set if outcome is merged
}

func (c *Change) writesFolder() bool {
	return c.outcome == added || c.outcome == updated || c.outcome == merged
}

// staging is the directory in types/ where new folders are written before they are renamed into place.
const staging = ".settle-staging"

// change calls decide for all types before it writes anything. The lock file is written last: if the process is killed
// earlier, rerunning the command finds the new files and records them.
func (p *Project) change(ctx context.Context, decide func() ([]Change, error)) (changes []Change, err error) {
	if unlock, err := replace.LockDir(p.dir); err == nil { // some file systems do not support locks
		defer unlock()
	}
	defer func() {
		for _, dir := range p.temporary {
			_ = os.RemoveAll(dir) // leftovers are harmless
		}
	}()
	if p.origins, err = readOrigins(p.locate(fileName)); err != nil { // reread: another process may have changed the file
		return nil, err
	}
	if err := p.clearStaging(); err != nil {
		return nil, p.refuseWrite(err)
	}
	if changes, err = decide(); err != nil {
		return nil, err
	}
	if ctx.Err() != nil { // an interrupted git may have returned incomplete output
		return nil, context.Cause(ctx)
	}
	if err := errors.Join(p.write(changes), p.clearStaging()); err != nil {
		return nil, p.refuseWrite(err)
	}
	for i, c := range changes {
		if c.writesFolder() {
			changes[i].unadded = slices.DeleteFunc(listIgnored(ctx, c.dir), func(name string) bool { return c.offer.files[name].mode == 0 })
		}
	}
	return changes, nil
}

func (p *Project) refuseWrite(err error) error {
	return exit.Refuse(exit.Unwritten, "write %s: %w", p.locate(), replace.ExplainError(err))
}

func (p *Project) write(changes []Change) error {
	origins := maps.Clone(p.origins)
	var staged []string
	for _, c := range changes {
		if c.writesFolder() {
			if err := p.stage(&c); err != nil {
				return err
			}
			staged = append(staged, c.name)
		}
		if c.writesFolder() || c.outcome == recorded {
			origins[c.name] = c.offer.origin
		}
	}
	for _, name := range staged {
		if err := p.exchange(name); err != nil {
			return err
		}
	}
	if err := p.writeAttributes(changes); err != nil {
		return err
	}
	if maps.Equal(origins, p.origins) {
		return nil
	}
	return replace.File(p.locate(fileName), formatOrigins(origins), plainMode)
}

// stage writes a type's new folder to the staging directory, keeping the old folder's git-ignored files.
func (p *Project) stage(c *Change) error {
	if !diskfiles.Exists(p.locate(staging)) {
		hiding := folder{".gitignore": {data: []byte("*\n"), mode: plainMode}} // keep leftovers from a killed run out of git
		if err := hiding.write(p.locate(staging)); err != nil {
			return err
		}
	}
	files := maps.Clone(c.offer.files)
	if c.outcome == merged {
		files = maps.Clone(c.merge.files)
	}
	maps.Copy(files, c.now.ignored)
	return files.write(p.locate(staging, "new", c.name))
}

// exchange replaces a type's folder with the staged folder.
func (p *Project) exchange(name string) error {
	if err := os.MkdirAll(p.locate(staging, "old"), executableMode); err != nil {
		return err
	}
	if err := os.Rename(p.locate(name), p.locate(staging, "old", name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Rename(p.locate(staging, "new", name), p.locate(name))
}

// clearStaging removes the staging directory. It first restores any folder whose replacement was interrupted.
func (p *Project) clearStaging() error {
	entries, _ := os.ReadDir(p.locate(staging, "old")) // the directory usually does not exist
	for _, e := range entries {
		if diskfiles.Exists(p.locate(e.Name())) || !diskfiles.Exists(p.locate(staging, "new", e.Name())) {
			continue
		}
		if err := os.Rename(p.locate(staging, "old", e.Name()), p.locate(e.Name())); err != nil {
			return err
		}
	}
	replace.Sweep(p.locate())
	return os.RemoveAll(p.locate(staging))
}
