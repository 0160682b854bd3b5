package file

import (
	"context"
	"math"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// A foreign file is a regular file whose content settle has not written. Check lists the foreign files that a change
// replaces or removes, and Run backs them up first. A file that is known to have held a secret is never listed.

// foreignFiles collects the foreign files of one Check.
type foreignFiles struct {
	*file
	ask     *model.Ask
	written writtenFiles // parsed on first use
	paths   []string
}

// keepsForeign reports whether foreign files need a backup. `backup: true` copies every file, and `backup: false`
// none.
func (f *file) keepsForeign(ask *model.Ask) bool {
	if f.declaresBackup || ask.Preview || !ask.RemembersState {
		return false
	}
	return f.w.BackupDir != "" && (f.w.ForbidsCopies == nil || !f.w.ForbidsCopies())
}

// add lists the foreign files that the change of one path destroys.
func (s *foreignFiles) add(c *comparison) error {
	if !c.showsContent || c.have.Kind == disk.Missing || !s.keepsForeign(s.ask) {
		return nil
	}
	if s.written == nil {
		s.written = parseWritten(s.ask.Last.State)
	}
	if c.have.Kind == disk.Directory {
		return s.addDirectory(c.path)
	}
	if hasData(c.have) && !s.isExempt(c) {
		s.paths = append(s.paths, c.path)
	}
	return nil
}

func (s *foreignFiles) findRecorded(path string) string {
	if s.ask.Proof == nil {
		return ""
	}
	return s.ask.Proof(model.PathObject(path))
}

func hasData(have disk.State) bool { return have.Kind == disk.Regular && have.Size > 0 }

// addDirectory lists a directory that has a foreign file, with all entries but settle's own files.
func (s *foreignFiles) addDirectory(dir string) error {
	below, _, err := s.w.Disk.Contents(dir, math.MaxInt)
	if err != nil {
		return err
	}
	paths, hasForeign := []string{dir}, false
	for _, path := range below {
		have, err := s.w.Disk.Look(path)
		if err != nil {
			return err
		}
		if hasData(have) && s.isExempt(&comparison{path: path, have: have, remove: true}) {
			continue
		}
		paths, hasForeign = append(paths, path), hasForeign || hasData(have)
	}
	if hasForeign {
		s.paths = append(s.paths, paths...)
	}
	return nil
}

// isExempt reports whether settle has written the file, or the file has held a secret.
func (s *foreignFiles) isExempt(c *comparison) bool {
	recorded := s.findRecorded(c.path)
	switch {
	case heldSecret(recorded):
		return true
	case c.path == s.path:
		return s.hasOwnSecretMark() || s.matchesLastState(c) || s.matchesProof(c, recorded)
	case recorded == "" && s.lacksWritten(s.ask.Last.State):
		return s.hasOwnSecretMark() // without a list, the mark may be about any file of the tree
	}
	switch listed := s.written.find(s.file, c.path); {
	case listed == writtenSecret:
		return true
	case strings.HasPrefix(listed, writtenLarge):
		return listed == writtenLarge+s.stampFile(s.w.Key(false), c.path)
	default:
		return s.matchesProof(c, listed) || s.matchesProof(c, recorded)
	}
}

// hasOwnSecretMark reports whether the last state has a secret mark that is about the resource's present path.
func (s *foreignFiles) hasOwnSecretMark() bool {
	state := s.ask.Last.State
	if !heldSecret(state) || strings.HasSuffix(state, inheritedMark) {
		return false
	}
	return findPathSum(state) == "" || s.isAboutPath(state) // an old mark may lack the path; see package migrate
}

// matchesLastState compares the resource's own file with the digest or the stamp in its last state.
func (s *foreignFiles) matchesLastState(c *comparison) bool {
	key := s.w.Key(false)
	last := s.parseLastState(key, s.ask.Last.State)
	switch {
	case last == nil || last.kind != disk.Regular:
		return false
	case last.summed == sumURL && c.haveSum.Hex != "":
		return last.sum == s.sumText(key, sumURL, c.haveSum.String())
	case last.summed == sumStamp:
		return last.sum == s.stampFile(key, c.path)
	case c.have.Size > sumBytes:
		return false
	}
	have, err := s.w.Disk.Open(c.path)
	if err != nil {
		return false
	}
	defer have.Close()
	if last.summed == sumURL {
		digest, err := kit.Digest(have)
		return err == nil && last.sum == s.sumText(key, sumURL, "sha256:"+digest)
	}
	sum, err := s.sumReader(key, last.summed, have)
	return err == nil && last.sum != "" && sum == last.sum
}

// matchesProof reports whether the fingerprint of the file begins with proof, which may be "".
func (f *file) matchesProof(c *comparison, proof string) bool {
	return proof != "" && strings.HasPrefix(f.proveInPlace(&comparison{desired: c.desired}), proof)
}

// verifiesFirst reports whether the new file may still be rejected by `validate` or `checksum`. The backup then waits
// for the result, so that a resource that keeps failing does not add a copy in every run.
func (f *file) verifiesFirst() bool {
	return !f.inPlace && (f.download != nil || len(f.validator.Words) > 0)
}

// backUpForeign backs up the files that Check has listed, once. If isRemoval is set, it may move them.
func (f *file) backUpForeign(isRemoval bool, effect *model.Effect) error {
	if err := f.w.env.BackUpForeign(f.foreign, isRemoval, effect); err != nil {
		return err
	}
	f.foreign = nil
	return nil
}

// newReady returns the function that runs between writing the new file and renaming it, or nil.
func (f *file) newReady(ctx context.Context, effect *model.Effect) func(path string) error {
	validate := f.validator.Ready(ctx, effect)
	if len(f.foreign) == 0 {
		return validate
	}
	return func(path string) error {
		if validate != nil {
			if err := validate(path); err != nil {
				return err
			}
		}
		return f.backUpForeign(false, effect)
	}
}
