package repository

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// This file compares a repository with the other sources of its package manager.

// listOtherFiles returns the existing or declared source files, except r's own.
func (r *repository) listOtherFiles(manager string) []string {
	patterns := []string{"/etc/apt/sources.list", "/etc/apt/sources.list.d/*.list", "/etc/apt/sources.list.d/*.sources"}
	if manager == dnf {
		patterns = []string{"/etc/dnf/dnf.conf", "/etc/yum.repos.d/*.repo"}
	}
	var files []string
	for _, pattern := range patterns {
		found, _ := filepath.Glob(pattern)
		files = append(files, found...)
	}
	for _, other := range r.declared {
		files = append(files, placesOf(manager, other.id).source)
	}
	slices.Sort(files)
	return slices.DeleteFunc(slices.Compact(files), func(file string) bool { return file == placesOf(manager, r.id).source })
}

// readOther returns the content that a file will have after earlier resources have run.
func (r *repository) readOther(ahead *model.PlannedState, file string) string {
	if f, err := r.ReadFile(ahead, file); err == nil {
		return f.Text
	}
	text, _ := os.ReadFile(file) // the package manager reports unreadable files
	return string(text)
}

func (r *repository) readOtherSources(ahead *model.PlannedState) (all []aptSource) {
	for _, file := range r.listOtherFiles(apt) {
		all = append(all, parseSources(file, r.readOther(ahead, file))...)
	}
	return all
}

// shareKey adopts the Signed-By value of another source for the same repository, because apt rejects all sources if the two
// differ. If `key` is declared, it does so only if the other keyring has no additional keys.
func (r *repository) shareKey(ctx context.Context, ask model.Ask, s *state) {
	at := slices.IndexFunc(s.twins, func(twin aptSource) bool { return twin.signedBy != "" })
	switch {
	case at < 0 || r.hasOption("Signed-By") || isSameKey(s.twins[at].signedBy, s.signedBy):
		return
	case r.key != nil && !r.trustsAll(ask.Planned.State, s.twins[at].signedBy, s.keyring.wanted):
		return
	case r.key == nil && s.source.Text == s.source.wanted: // depending on file order, apt accepts a missing Signed-By
		if ask.SkipGuards || r.CheckSource(ctx, s.source.Path, s.source.Text) == nil {
			return
		}
	}
	s.signedBy = s.twins[at].signedBy
	s.source.wanted = s.entry.formatDeb822(s.signedBy)
}

// trustsAll reports whether the declared key includes every key of another keyring.
func (r *repository) trustsAll(ahead *model.PlannedState, signedBy, keyring string) bool {
	if strings.HasPrefix(signedBy, "/") {
		signedBy = r.readOther(ahead, signedBy)
	}
	theirs := listFingerprints(strings.ReplaceAll(signedBy, "\n .", "\n")) // deb822 writes an empty line as a dot
	ours := append(listFingerprints(keyring), r.key.fingerprints...)
	return len(theirs) > 0 && !slices.ContainsFunc(theirs, func(one string) bool { return !slices.Contains(ours, one) })
}

// checkSource returns an error if the package manager would reject or ignore the source. It does not run apt if earlier
// resources in a plan have yet to change /etc/apt.
func (r *repository) checkSource(ctx context.Context, ask model.Ask, s state) error {
	switch {
	case s.source.wanted == "":
		return nil
	case s.manager == dnf:
		return r.checkID(s)
	}
	for _, twin := range s.twins {
		if twin.signedBy != "" && s.signedBy != "" && !isSameKey(twin.signedBy, s.signedBy) {
			return fmt.Errorf("%s has this repository with another Signed-By, and apt refuses all sources then: drop key to use the key of that source, or remove the other source first if it is obsolete", twin.file)
		}
	}
	isSettled := s.source.Text == s.source.wanted && len(s.twins) == 0
	if ask.SkipGuards || ask.Planned.State.ChangesBelow("/etc/apt") || isSettled {
		return nil
	}
	err := r.CheckSource(ctx, s.source.Path, s.source.wanted)
	if err != nil && len(s.twins) > 0 {
		return fmt.Errorf("%w (it is in %s)", err, s.twins[0].file)
	}
	return err
}

// listNamesakes returns the other dnf files that define the same repository id.
func (r *repository) listNamesakes(ahead *model.PlannedState) []string {
	return slices.DeleteFunc(r.listOtherFiles(dnf), func(file string) bool { return !definesID(r.readOther(ahead, file), r.id) })
}

// checkID returns an error if a file that dnf reads first defines the same repository id.
func (r *repository) checkID(s state) error {
	if len(s.namesakes) == 0 || s.namesakes[0] > s.source.Path {
		return nil
	}
	return errors.New("dnf takes the repository " + r.id + " from " + s.namesakes[0] + ", and ignores this one: require a resource that removes that file, or choose another name")
}

// isNamedByOther reports whether another apt source uses the keyring.
func (r *repository) isNamedByOther(ahead *model.PlannedState, keyring string) bool {
	return path.Dir(keyring) == path.Dir(placesOf(apt, r.id).keyring) &&
		slices.ContainsFunc(r.readOtherSources(ahead), func(other aptSource) bool { return other.signedBy == keyring })
}
