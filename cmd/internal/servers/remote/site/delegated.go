package site

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// Delegated is a resource with helper_on: controller.
type Delegated struct {
	*model.Delegation
	Pos   model.Pos
	ID    string
	IsOff bool // the host of this load does not have the resource
}

// Localize converts all project paths in a value of an inspected manifest to local paths.
func Localize(text string) string { return strings.ReplaceAll(text, elsewhere, "") }

// FindDelegated returns the enabled resource with this id if it has helper_on: controller, and otherwise nil.
func (in *Inspection) FindDelegated(id string) *Delegated {
	for i := len(in.Delegated) - 1; i >= 0; i-- { // if the loader decodes a resource twice, the last result counts
		if d := &in.Delegated[i]; d.ID == id && !d.IsOff {
			return d
		}
	}
	return nil
}

var delegationLine = model.Pattern(`(?m)^[^#\n]*\bhelper_on"?: *["']?controller\b`)

// MayDelegate reports whether the manifest has helper_on: controller. It also searches the text, because a load may end
// before it decodes the resource.
func (in *Inspection) MayDelegate() bool {
	return len(in.Delegated) > 0 || slices.ContainsFunc(in.Texts, declaresDelegation)
}

func declaresDelegation(text []byte) bool {
	return bytes.Contains(text, []byte("helper_on")) && delegationLine().Match(text)
}

// searchUndecided returns an entry with an error for each included file that has helper_on: controller, but that the load
// has skipped.
func searchUndecided(includes []model.Value) (found []Delegated) {
	for _, include := range includes {
		pattern, isLocal := Local(include.Text)
		files, _ := filepath.Glob(pattern) // the host reports a bad pattern
		if isLocal && slices.ContainsFunc(files, func(file string) bool { return declaresDelegation(bounded.ReadSmall(file, manifests.MaxSize)) }) {
			problem := model.Problem{
				Pos: include.Pos, Property: "include",
				Message:    "with helper_on: controller your machine must decide this include, but it depends on a host's facts or environment",
				Suggestion: "use inventory.name, inventory.groups or a variable from the file of hosts",
			}
			found = append(found, Delegated{Delegation: &model.Delegation{Problems: model.Problems{problem}}, IsOff: true})
		}
	}
	return found
}

// FindLeaks returns an error for each helper's file and signing key among entries, under any name.
func (s *Site) FindLeaks(all []Delegated, entries []bundle.Entry) (problems model.Problems) {
	stat := func(file string) (fs.FileInfo, error) {
		return callOnce(&s.stats, file, func() (fs.FileInfo, error) { return os.Stat(file) })
	}
	for _, d := range all {
		for _, file := range slices.Concat(d.Programs, d.Keys) {
			kept, err := stat(Localize(file))
			if err != nil || kept.IsDir() {
				continue
			}
			at := slices.IndexFunc(entries, func(e bundle.Entry) bool {
				sent, _ := stat(e.Path(s.Dir)) // os.SameFile is false for a missing file
				return e.Type.IsRegular() && os.SameFile(kept, sent)
			})
			if at < 0 {
				continue
			}
			name, _ := within(s.Dir, entries[at].Path(s.Dir))
			problems = append(problems, model.Problem{
				Pos: d.Pos, ID: d.ID, Property: "helper_on",
				Message:    "the hosts would get " + name + ", which has to stay on the controller",
				Suggestion: "keep the helper and its keys outside the project, or name their directory in " + bundle.IgnoreFile,
			})
		}
	}
	return problems
}

// ListModified returns the files that a host with these needs gets, and that were modified after since. It leaves out the files
// to which settle's own output is redirected.
func (s *Site) ListModified(ctx context.Context, needs Needs, since time.Time) (names []string) {
	entries, _, _ := s.List(ctx, needs) // packing has reported an error
	stdout, _ := os.Stdout.Stat()       // os.SameFile is false for nil
	stderr, _ := os.Stderr.Stat()
	for _, e := range entries {
		info, err := os.Stat(e.Path(s.Dir))
		if err != nil || os.SameFile(info, stdout) || os.SameFile(info, stderr) {
			continue
		}
		if e.Type.IsRegular() && info.ModTime().After(since) && info.ModTime().Before(time.Now()) {
			name, _ := within(s.Dir, e.Path(s.Dir))
			names = append(names, name)
		}
	}
	return names
}

// ListNew scans the directory again. It returns the files that a host with these needs would get now, but does not get in
// this run.
func (s *Site) ListNew(ctx context.Context, needs Needs) (names []string, err error) {
	before, _, err := s.List(ctx, needs)
	if err != nil {
		return nil, err
	}
	isSent := map[string]bool{}
	for _, e := range before {
		isSent[e.Path(s.Dir)] = true
	}
	fresh, err := scanSite(ctx, s.Dir, s.Options, s.withholdsSeeds)
	if err != nil {
		return nil, err
	}
	after, _, err := fresh.List(ctx, needs)
	for _, e := range after {
		if file := e.Path(s.Dir); e.Type.IsRegular() && !isSent[file] {
			name, _ := within(s.Dir, file)
			names = append(names, name)
		}
	}
	return names, err
}
