package provision

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// A reply can remove policies, and can put a key into a directory that the manifest does not name. To protect the files of
// others there, the state has a record for each server, with a digest of each such file that settle has written.

func digestFile(path, text string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(path+"\x00"+text)))
}

// recordPath returns the path of the record. It depends only on config_file, so that a renamed server keeps its record.
func (s *server) recordPath() string {
	return filepath.Join(journal.Store{Dir: s.w.StateDir}.Locate(journal.Provisions), digestFile(s.config, "")+".written")
}

// readRecord returns the recorded digests. Without a readable record, it returns none.
func (s *server) readRecord() []string {
	if s.w.StateDir == "" {
		return nil
	}
	text, _, _ := s.readIfThere(s.recordPath())
	return strings.Fields(text)
}

// markForeign sets change.isForeign.
func (s *server) markForeign(changes []change) {
	for i := range changes {
		if c := &changes[i]; c.isRecorded && c.have.Kind != disk.Missing {
			c.isForeign = !slices.Contains(s.readRecord(), digestFile(c.path, c.before))
		}
	}
}

// listWritten returns the new record. It includes settle's own files that changes replace, because the run may be killed
// before it replaces them.
func listWritten(targets []target, changes []change) (digests []string) {
	for _, t := range targets {
		if t.isRecorded && !t.gone {
			digests = append(digests, digestFile(t.path, t.text))
		}
	}
	for i := range changes {
		if c := &changes[i]; c.isRecorded && !c.isForeign && c.have.Kind == disk.Regular {
			digests = append(digests, digestFile(c.path, c.before))
		}
	}
	return digests
}

// prepareChanges backs up the foreign policies that changes remove, and the distrusted credentials that they replace. It
// saves the record if it lacks a file.
func (s *server) prepareChanges(a *answer, changes []change) error {
	for i := range changes {
		c := &changes[i]
		needsBackup := c.distrust != noDistrust || c.gone && c.isForeign
		if needsBackup && s.w.BackupDir != "" {
			if err := s.w.Disk.Backup(c.path, s.w.BackupDir); err != nil {
				return err
			}
		}
	}
	if s.w.StateDir == "" || len(a.written) == 0 {
		return nil
	}
	recorded := s.readRecord()
	if !slices.ContainsFunc(a.written, func(digest string) bool { return !slices.Contains(recorded, digest) }) {
		return nil
	}
	return s.store(target{path: s.recordPath(), mode: 0o600, text: strings.Join(a.written, "\n")})
}

// store writes a file in the state directory.
func (s *server) store(t target) error {
	_, _, err := s.write(&change{target: target{path: filepath.Dir(t.path), mode: 0o700, dir: true}})
	if err == nil {
		_, _, err = s.write(&change{target: t, replace: true})
	}
	return err
}

// isInOtherSSLDir reports whether a reply overrides the declared ssldir.
func (s *server) isInOtherSSLDir(r *contract.Reply) bool {
	return s.hasSSLDir && !isSameDirectory(s.sslDir(r), s.ssldir)
}

// refuseForeignKey returns an error if changes overwrite a key outside the declared ssldir that this resource did not write.
func (s *server) refuseForeignKey(changes []change) error {
	for i := range changes {
		c := &changes[i]
		replacesKey := c.replace && filepath.Base(c.path) == keyFile
		if replacesKey && c.isForeign && !s.wasEnrolledIn(filepath.Dir(c.path), changes) {
			return fmt.Errorf("refusing to overwrite %s: this resource did not write that key, and declares the ssldir %s; "+
				"let the helper return that ssldir, or move the key away if no other program on this host uses it", c.path, s.ssldir)
		}
	}
	return nil
}

// wasEnrolledIn recognizes this resource's key in dir without a record, as after settle 0.8 or with --no-state: settle has
// written the configuration, and the certificate in dir is for the same server.
func (s *server) wasEnrolledIn(dir string, changes []change) bool {
	config, _, _ := s.readIfThere(s.config) // an unreadable file proves nothing
	if !strings.HasPrefix(config, header) && !strings.HasPrefix(config, formerHeader) {
		return false
	}
	path := filepath.Join(dir, certificateFile)
	at := slices.IndexFunc(changes, func(c change) bool { return c.path == path })
	if at < 0 { // the installed certificate is already for the new key
		return true
	}
	installed, _ := contract.ParseCertificates(changes[at].before)
	returned, _ := contract.ParseCertificates(changes[at].text)
	if len(installed) == 0 || len(returned) == 0 {
		return false
	}
	name := installed[0].Subject.CommonName
	return name == returned[0].Subject.CommonName || strings.Contains(config, "\nidentity = "+name+"\n")
}
