package provision

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/resources/internal/restorecmd"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// policyMode is the mode of the policy files written from a helper's reply.
const policyMode = 0o400

// noteWithoutShutdown is shown if the helper requests a shutdown but the resource has no `on_shutdown`.
const noteWithoutShutdown = "the helper has asked for a shutdown, but nothing stops the server; " +
	"set on_shutdown to a command such as systemctl disable --now choria-server"

// noteReply returns the notes about a reply that is applied, and about its changes. --quiet prints those in alerts too.
func (s *server) noteReply(a *answer, changes []change, isPlan bool) (notes, alerts []string) {
	alerts = slices.Concat(s.noteForeignPolicies(changes, isPlan), s.noteDistrusted(changes, isPlan), s.noteMissingCertificate(a))
	notes = slices.Concat(a.notes, s.noteOmittedPolicies(a.reply), alerts)
	hasPolicies := len(a.reply.ActionPolicies)+len(a.reply.OPAPolicies) > 0
	if read := filepath.Join(filepath.Dir(s.config), "policies"); hasPolicies && !isSameDirectory(read, s.actionPolicies()) {
		notes = append(notes, fmt.Sprintf("the policies are written to %s, but Choria reads them beside config_file, in %s; set directory to %s",
			s.actionPolicies(), read, filepath.Dir(s.config)))
	}
	return notes, alerts
}

// noteForeignPolicies returns a note if changes remove policies that settle did not write. Choria Provisioner keeps them.
func (s *server) noteForeignPolicies(changes []change, isPlan bool) []string {
	var names, paths []string
	for i := range changes {
		if c := &changes[i]; c.gone && c.isForeign {
			names, paths = append(names, s.name(c.path)), append(paths, c.path)
		}
	}
	if names == nil {
		return nil
	}
	return []string{fmt.Sprintf("the reply removes policies that settle has no record of writing: %s; %s; to keep them in force, let the helper return them",
		strings.Join(names, ", "), s.describeBackup(paths, isPlan))}
}

// describeBackup returns how to get the previous files at paths back. A plan cannot name the run that will have the backup.
func (s *server) describeBackup(paths []string, isPlan bool) string {
	if s.w.BackupDir == "" {
		return "there is no backup without state"
	}
	if isPlan {
		return "the apply keeps a backup for settle restore"
	}
	return "there is a backup (" + restorecmd.Spell(s.w.BackupDir, paths, s.w.ListRestoreFlags) + ")"
}

// noteOmittedPolicies returns a note for each kind of policy whose existing files stay in effect because the helper's reply
// omits the key.
func (s *server) noteOmittedPolicies(r *contract.Reply) (notes []string) {
	for _, kind := range []struct {
		key, dir, suffix string
		policies         map[string]string
	}{
		{"action_policies", s.actionPolicies(), ".policy", r.ActionPolicies},
		{"opa_policies", s.opaPolicies(), ".rego", r.OPAPolicies},
	} {
		if kind.policies != nil {
			continue
		}
		if names := s.listFormerPolicies(kind.dir, kind.suffix); len(names) > 0 {
			notes = append(notes, fmt.Sprintf(`the reply has no %s, so these policies stay in force: %s; to remove them, let the helper return "%s": {}`,
				kind.key, strings.Join(names, ", "), kind.key))
		}
	}
	return notes
}

// listFormerPolicies returns the policy files that an empty policy map in the reply would remove. It returns nil if no file
// has policyMode, because then the directory is not managed by a helper.
func (s *server) listFormerPolicies(dir, suffix string) (names []string) {
	entries, _ := os.ReadDir(dir) // only used for a note, so errors are ignored
	hasWritten := false
	for _, entry := range entries {
		if entry.IsDir() || !strings.HasSuffix(entry.Name(), suffix) {
			continue
		}
		names = append(names, s.name(filepath.Join(dir, entry.Name())))
		if info, err := entry.Info(); err == nil && info.Mode().Perm() == policyMode {
			hasWritten = true
		}
	}
	if !hasWritten {
		return nil
	}
	return names
}
