package argfiles

import (
	"crypto/sha256"
	"encoding/hex"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
)

// SumHeld stores in a saved plan a checksum of the current content of the files that each "may run" resource manages. The
// plan cannot store their diffs, because an earlier resource may change these files.
func SumHeld(decisions []model.SavedDecision, m *model.Manifest, sum model.KeyedSum) {
	mayRun, sums := map[string]*model.SavedDecision{}, pathSums{}
	for i := range decisions {
		if d := &decisions[i]; d.Status == model.MayRun {
			mayRun[d.ID] = d
		}
	}
	for i := range m.Resources {
		if d := mayRun[m.Resources[i].ID()]; d != nil {
			d.Held = sums.of(&m.Resources[i], sum)
		}
	}
}

// MarkEdited marks the saved plan's decisions whose files have changed since SumHeld. Call it before the run makes any
// change.
func MarkEdited(decisions map[string]model.SavedDecision, m *model.Manifest, sum model.KeyedSum) {
	sums := pathSums{}
	for i := range m.Resources {
		if d := decisions[m.Resources[i].ID()]; d.Held != "" {
			now := sums.of(&m.Resources[i], sum)
			d.Edited = now != "" && now != d.Held
			decisions[d.ID] = d
		}
	}
}

// pathSums caches file checksums by path, because many resources may edit the same file.
type pathSums map[string]string

// of returns the HMAC of the files whose content r manages, or "" if there are none.
func (s pathSums) of(r *model.Resource, sum model.KeyedSum) string {
	var all strings.Builder
	_, waits := r.Spec.(*model.Waiting) // with an unread fact, it does not claim the content yet
	summed := ""
	for i := range r.Objects.Claims {
		c := &r.Objects.Claims[i]
		if c.Kind != model.ObjectPath || !c.IsExclusive() || r.Removal {
			continue
		}
		if (waits || model.Overlap(c.Part, model.PartContent)) && c.Name != summed {
			summed = c.Name
			all.WriteString(s.ofFile(c.Name))
			if r.IsLeaf() && r.Path.Replaces {
				addEntries(&all, c.Name)
			}
		}
		for _, tree := range r.Spec.About().Files.Sources {
			if strings.HasSuffix(tree, "/") {
				s.addCopies(&all, tree, c.Name)
			}
		}
	}
	if all.Len() == 0 {
		return ""
	}
	return sum(all.String())
}

// addCopies adds the checksums of the files below dir that copying tree would overwrite.
func (s pathSums) addCopies(all *strings.Builder, tree, dir string) {
	_ = filepath.WalkDir(tree, func(path string, d fs.DirEntry, err error) error { // the run may create the tree
		if err == nil && d.Type().IsRegular() {
			all.WriteString(s.ofFile(filepath.Join(dir, strings.TrimPrefix(path, tree))))
		}
		return err
	})
}

// addEntries adds all paths below dir, for a resource that would delete the directory recursively.
func addEntries(all *strings.Builder, dir string) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err == nil && path != dir {
			all.WriteString(path + "\x00")
		}
		return nil // skip unreadable entries
	})
}

func (s pathSums) ofFile(path string) string {
	if s[path] == "" {
		h := sha256.New()
		_ = hashFile(h, path, nil) // a missing or non-regular file hashes as empty input
		s[path] = hex.EncodeToString(h.Sum(nil))
	}
	return s[path]
}
