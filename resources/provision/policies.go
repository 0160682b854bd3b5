package provision

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// policyMode is the mode of the policy files written from a helper's reply.
const policyMode = 0o400

// policyKind is one of the two maps of policies in a reply, with the place of its files.
type policyKind struct {
	key, dir, suffix string
	policies         map[string]string // nil if the reply omits the key
}

// includes reports whether a directory entry is a policy of this kind.
func (k policyKind) includes(entry os.DirEntry) bool {
	return strings.HasSuffix(entry.Name(), k.suffix) && (entry.Type().IsRegular() || entry.Type() == os.ModeSymlink)
}

func (s *server) listPolicyKinds(r *contract.Reply) []policyKind {
	return []policyKind{
		{"action_policies", s.actionPolicies(), ".policy", r.ActionPolicies},
		{"opa_policies", s.opaPolicies(), ".rego", r.OPAPolicies},
	}
}

// policyTargets lists the policies of a reply, and the removal of each policy that the reply withdraws. A map with entries
// replaces all policies of its kind, and an empty map removes the policies that settle wrote. If the reply omits a kind,
// settle's policies of that kind stay, and get a note.
func (s *server) policyTargets(a *answer) (list []target, err error) {
	for _, kind := range s.listPolicyKinds(a.reply) {
		files := s.policyFiles(kind.dir, kind.policies)
		if read := filepath.Join(filepath.Dir(s.config), "policies"); files != nil && !isSameDirectory(read, s.actionPolicies()) {
			return nil, fmt.Errorf("refusing to write the policies to %s: Choria reads them beside config_file, in %s; set directory to %s",
				s.actionPolicies(), read, filepath.Dir(s.config))
		}
		own, foreign, err := s.listInstalledPolicies(kind, a)
		if err != nil {
			return nil, err
		}
		list = append(list, files...)
		if kind.policies == nil {
			a.notes = append(a.notes, s.noteOmittedPolicies(kind.key, own)...)
			continue
		}
		if len(kind.policies) == 0 {
			foreign = nil
		}
		for _, path := range slices.Concat(own, slices.DeleteFunc(foreign, s.isDeclared)) {
			if kind.policies[filepath.Base(path)] == "" {
				list = append(list, target{path: path, gone: true, isRecorded: true})
			}
		}
	}
	return list, nil
}

// policyFiles lists the directories and files of policies, without removals. As in Choria, an empty policy gets no file,
// which would hide the default policy.
func (s *server) policyFiles(dir string, policies map[string]string) []target {
	var files []target
	for _, name := range slices.Sorted(maps.Keys(policies)) {
		if policies[name] != "" {
			files = append(files, target{path: filepath.Join(dir, name), mode: policyMode, text: policies[name], isRecorded: true})
		}
	}
	if files == nil {
		return nil
	}
	list := []target{{path: s.actionPolicies(), mode: 0o700, dir: true, isPrivate: true}}
	if dir != s.actionPolicies() {
		list = append(list, target{path: dir, mode: 0o700, dir: true, isPrivate: true})
	}
	return append(list, files...)
}

// listInstalledPolicies returns the paths of the policies that settle has written, and of the other policies. It adds
// settle's policies to a.written. Without a record, as after a lost state, those are the files with
// policyMode, if settle wrote the configuration.
func (s *server) listInstalledPolicies(kind policyKind, a *answer) (own, foreign []string, err error) {
	entries, err := os.ReadDir(kind.dir)
	isRequested := kind.policies != nil
	if err != nil && !errors.Is(err, os.ErrNotExist) && isRequested {
		return nil, nil, fmt.Errorf("read the policies: %w", err)
	}
	goesByMode := len(entries) > 0 && a.record == nil && s.hasWrittenConfiguration()
	a.needsRecord = a.needsRecord || isRequested || len(entries) > 0
	for _, entry := range entries {
		path := filepath.Join(kind.dir, entry.Name())
		digest, hasPolicyMode := s.digestPolicy(kind, path)
		if digest != "" && (a.record[digest] || goesByMode && hasPolicyMode) {
			own, a.written = append(own, path), append(a.written, digest)
		} else if kind.includes(entry) {
			foreign = append(foreign, path)
		}
	}
	return own, foreign, nil
}

// isDeclared reports whether another resource declares path. If a reply removed that policy, each apply would write it again.
func (s *server) isDeclared(path string) bool {
	return s.findOwner != nil && s.findOwner(model.PathObject(path)) != ""
}

// digestPolicy returns the digest of an installed policy, or "" if settle cannot have written the file at path.
func (s *server) digestPolicy(kind policyKind, path string) (digest string, hasPolicyMode bool) {
	have, err := s.w.Disk.Look(path)
	if err != nil || have.Kind != disk.Regular || !strings.HasSuffix(path, kind.suffix) {
		return "", false
	}
	text, err := s.readDeclared(path)
	if err != nil { // settle can read each file that it writes
		return "", false
	}
	return digestFile(path, text), have.Mode == policyMode
}

// noteOmittedPolicies returns a note if policies that settle wrote stay in force because the reply omits their key.
func (s *server) noteOmittedPolicies(key string, paths []string) []string {
	if len(paths) == 0 {
		return nil
	}
	names := make([]string, len(paths))
	for i, path := range paths {
		names[i] = s.name(path)
	}
	return []string{fmt.Sprintf(`the reply has no %s, so these policies stay in force: %s; to remove them, let the helper return "%s": {}`,
		key, strings.Join(names, ", "), key)}
}
