package checkout

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/fileset"
)

// Gap is why a commit can change an input without changing its InputSums. The zero value means that there is no such reason.
type Gap struct {
	Kind  GapKind `json:"kind"`
	Dir   string  `json:"dir"`             // the absolute path of the work tree in question
	Error string  `json:"error,omitempty"` // git's message, for GapUnreadable
}

// GapKind is the cause of a Gap.
type GapKind string

// The causes of a Gap.
const (
	GapUnsafe     GapKind = "unsafe"     // git refuses the checkout, because another user owns it
	GapUnreadable GapKind = "unreadable" // git is missing, or fails for another reason
	GapOther      GapKind = "other"      // the input is in a repository that is not a submodule of the manifest's repository
	GapOuter      GapKind = "outer"      // the input is in a repository that contains the manifest's repository
	GapUnrecorded GapKind = "unrecorded" // the input is in a submodule whose commit the checkout does not record
)

// gapFinder finds the gaps of one manifest's inputs.
type gapFinder struct {
	top      string
	failure  error           // of git at top
	listMade func() []string // see listMadePaths
}

func newGapFinder(m *model.Manifest, top string) gapFinder {
	return gapFinder{top: top, listMade: sync.OnceValue(func() []string { return listMadePaths(m) })}
}

// find returns the Gap of p, which matches the given files of the checkout. What the manifest generates has no Gap.
func (g gapFinder) find(ctx context.Context, p inputPattern, matched []*file) Gap {
	base := filepath.Join(g.top, p.base)
	for _, gap := range g.listCandidates(ctx, p, matched) {
		affected := p.declaredBase
		if below, err := filepath.Rel(base, gap.Dir); err == nil && filepath.IsLocal(below) {
			affected = filepath.Join(affected, below)
		}
		isMade := slices.ContainsFunc(g.listMade(), func(made string) bool { return disk.IsWithin(affected, made) })
		if !isMade && !p.isGenerated() {
			return gap
		}
	}
	return Gap{}
}

// listCandidates returns the gaps of p, including those of generated files.
func (g gapFinder) listCandidates(ctx context.Context, p inputPattern, matched []*file) (gaps []Gap) {
	if g.failure != nil && !p.isOutside() {
		if failure, ok := errors.AsType[*git.Failure](g.failure); ok && failure.IsUnsafe() {
			return []Gap{{Kind: GapUnsafe, Dir: g.top}}
		}
		return []Gap{{Kind: GapUnreadable, Dir: g.top, Error: g.failure.Error()}}
	}
	if len(matched) == 0 { // git lists nothing of an ignored clone
		return g.findOtherRepository(ctx, filepath.Join(g.top, p.base))
	}
	for _, f := range matched {
		switch {
		case f.isClone:
			gaps = append(gaps, Gap{Kind: GapOther, Dir: filepath.Join(g.top, f.name)})
		case f.unrecorded != "":
			gaps = append(gaps, Gap{Kind: GapUnrecorded, Dir: filepath.Join(g.top, f.name)})
		}
	}
	return gaps
}

// findOtherRepository returns a Gap if path is in another repository, which does not ignore it.
func (g gapFinder) findOtherRepository(ctx context.Context, path string) []Gap {
	other := git.FindTop(path)
	if other == "" || other == g.top {
		return nil
	}
	if _, err := git.In(other).Run(ctx, "check-ignore", "--quiet", path); err == nil {
		return nil
	}
	if disk.IsWithin(g.top, other) {
		return []Gap{{Kind: GapOuter, Dir: other}}
	}
	return []Gap{{Kind: GapOther, Dir: other}}
}

// isGenerated reports whether the `generates` of one command covers all that p matches.
func (p inputPattern) isGenerated() bool {
	return p.input != nil && slices.ContainsFunc(p.input.Generated, func(s *fileset.Set) bool {
		return s.Contains(p.input.String(), false) || s.Contains(p.declaredBase, true)
	})
}

// listMadePaths returns the paths under `creates`, and the paths whose content a resource such as `git` or `file` manages.
func listMadePaths(m *model.Manifest) (paths []string) {
	for n := range m.Resources {
		r := &m.Resources[n]
		if r.Creates() != nil {
			for _, path := range r.Creates().List() {
				if filepath.Base(path) == ".git" { // as for git clone
					path = filepath.Dir(path)
				}
				paths = append(paths, path)
			}
		}
		for _, claim := range r.Objects.Claims {
			if claim.Kind == model.ObjectPath && claim.Relation == model.ClaimOwns && !r.IsDirectory() {
				paths = append(paths, claim.Name)
			}
		}
	}
	return paths
}
