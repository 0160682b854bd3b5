package provision

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/migrate"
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

// readRecord returns the recorded digests, or nil without a readable record.
func (s *server) readRecord() map[string]bool {
	if s.w.StateDir == "" {
		return nil
	}
	text, isThere, _ := s.readIfThere(s.recordPath())
	if !isThere {
		return nil
	}
	record := map[string]bool{}
	for digest := range strings.FieldsSeq(text) {
		record[digest] = true
	}
	return record
}

// markForeign sets change.isForeign.
func markForeign(changes []change, record map[string]bool) {
	for i := range changes {
		if c := &changes[i]; c.isRecorded && c.have.Kind != disk.Missing {
			c.isForeign = !record[digestFile(c.path, c.before)]
		}
	}
}

// listWritten returns the digests of a reply's files. It includes settle's own files that changes replace, because the run may be killed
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

// prepareChanges saves the backups for changes, and the record if it lacks a file.
func (s *server) prepareChanges(a *answer, changes []change) error {
	for i := range changes {
		if c := &changes[i]; c.needsBackup() && s.w.BackupDir != "" {
			if err := s.w.Disk.Backup(c.path, s.w.BackupDir); err != nil {
				return err
			}
		}
	}
	lacksFile := slices.ContainsFunc(a.written, func(digest string) bool { return !a.record[digest] })
	if lacksFile || a.record == nil && a.needsRecord {
		return s.saveRecord(a.written)
	}
	return nil
}

// forgetRemoved deletes the policies that changes have removed from the record. If someone puts such a file back, it stays.
func (s *server) forgetRemoved(a *answer, changes []change) error {
	removed := map[string]bool{}
	for i := range changes {
		if c := &changes[i]; c.gone && c.isRecorded {
			removed[digestFile(c.path, c.before)] = true
		}
	}
	if len(removed) == 0 {
		return nil
	}
	return s.saveRecord(slices.DeleteFunc(a.written, func(digest string) bool { return removed[digest] }))
}

func (s *server) saveRecord(digests []string) error {
	if s.w.StateDir == "" {
		return nil
	}
	slices.Sort(digests)
	return s.store(target{path: s.recordPath(), mode: 0o600, text: strings.Join(slices.Compact(digests), "\n")})
}

// needsBackup reports whether a change replaces distrusted credentials, or replaces or removes a policy that the record lacks.
func (c *change) needsBackup() bool {
	if isPolicy := c.isRecorded && !c.secret; isPolicy {
		return c.isForeign && (c.gone || c.replace)
	}
	return c.isDistrusted
}

// store writes a file in the state directory, or a pending key in the private directory.
func (s *server) store(t target) error {
	if dir := filepath.Dir(t.path); s.w.Travels && dir == journal.LocatePrivateKeys() {
		if err := journal.MakePrivate(dir); err != nil {
			return err
		}
	}
	_, _, err := s.write(&change{path: filepath.Dir(t.path), mode: 0o700, dir: true})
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

// hasWrittenConfiguration reports whether the installed configuration has settle's header.
func (s *server) hasWrittenConfiguration() bool {
	config, _, _ := s.readIfThere(s.config) // an unreadable file proves nothing
	return strings.HasPrefix(migrate.ChoriaConfig(config, header), header)
}

// wasEnrolledIn recognizes this resource's key in dir without a record, as with --no-state: settle has
// written the configuration, and the certificate in dir is for the same server.
func (s *server) wasEnrolledIn(dir string, changes []change) bool {
	if !s.hasWrittenConfiguration() {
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
	config, _, _ := s.readIfThere(s.config)
	name := installed[0].Subject.CommonName
	return name == returned[0].Subject.CommonName || strings.Contains(config, "\nidentity = "+name+"\n")
}
