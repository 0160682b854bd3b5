package origins

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
)

// Add copies types into the project, along with their dependencies from the same source. operands are catalogue role names,
// or a repository followed by optional type names.
func (p *Project) Add(ctx context.Context, operands []string, ref string) ([]Change, error) {
	return p.change(ctx, func() (changes []Change, err error) {
		from, names, err := p.openOperands(ctx, operands, ref)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if hasChange(changes, name) {
				continue
			}
			c, err := p.decideAdd(ctx, from, name, "")
			if err != nil {
				return nil, err
			}
			if c.outcome == current || c.outcome == kept {
				return nil, exit.Refuse(exit.Unwritten, "%s exists already, so nothing was added: name only the types that are new, or run settle type update %s", c.dir, name)
			}
			changes = append(changes, c)
		}
		return bringAlong(changes, func(user Change, name string) (Change, error) { return p.decideAdd(ctx, from, name, user.name) })
	})
}

func hasChange(changes []Change, name string) bool {
	return slices.ContainsFunc(changes, func(c Change) bool { return c.name == name })
}

// bringAlong appends a change for each dependency of the changed types.
func bringAlong(changes []Change, decide func(user Change, name string) (Change, error)) ([]Change, error) {
	for _, user := range slices.Clone(changes) {
		for _, name := range user.offer.uses {
			if at := slices.IndexFunc(changes, func(c Change) bool { return c.name == name }); at >= 0 {
				if other := changes[at].offer.origin; !other.hasSourceOf(user.offer.origin) {
					return nil, exit.Refuse(exit.Unwritten, "%s uses the type %s of %s, but %s is from %s: rename one of the two types", user.name, name, user.offer.origin, changes[at].dir, other)
				}
				continue
			}
			c, err := decide(user, name)
			if err != nil {
				return nil, err
			}
			changes = append(changes, c)
		}
	}
	return changes, nil
}

func (o Origin) hasSourceOf(other Origin) bool {
	return trimSource(o.Source) == trimSource(other.Source)
}

// openOperands returns the source that the operands name, and the types to copy from it.
func (p *Project) openOperands(ctx context.Context, operands []string, ref string) (*source, []string, error) {
	if slices.ContainsFunc(operands[1:], isRepository) {
		return nil, nil, exit.Refuse(exit.Usage, "only the first operand may be a URL or a path: write settle type add URL NAME")
	}
	if !isRepository(operands[0]) {
		if ref != "" {
			return nil, nil, refuseRef()
		}
		return openCatalogue(p.version), operands, nil
	}
	from, err := p.openRepository(ctx, p.relate(operands[0]), cmp.Or(ref, defaultRef))
	if err != nil {
		return nil, nil, err
	}
	names, err := from.chooseNames(operands[1:])
	return from, names, err
}

func refuseRef() error {
	return exit.Refuse(exit.Usage, "--ref is for a git repository: the catalogue has only the version of this settle")
}

// relate rewrites a relative repository path to be relative to the project.
func (p *Project) relate(source string) string {
	if !isPath(source) || filepath.IsAbs(source) {
		return source
	}
	dir, _ := filepath.Abs(p.dir)
	target, _ := filepath.Abs(source)
	relative, _ := filepath.Rel(dir, target)
	if filepath.IsLocal(relative) { // "./" keeps the path from being read as a flag or as "catalogue"
		return "./" + filepath.ToSlash(relative)
	}
	return filepath.ToSlash(relative)
}

// chooseNames returns the types to copy from a repository: the given names, or all if none are given.
func (s *source) chooseNames(given []string) ([]string, error) {
	switch {
	case s.isOneType && len(given) > 1:
		return nil, exit.Refuse(exit.Usage, "%s is one type: give at most one name for it", s.origin)
	case s.isOneType:
		name := cmp.Or(append(slices.Clip(given), deriveName(s.origin.Source))...)
		if err := checkName(name); err != nil {
			return nil, exit.Refuse(exit.Usage, "%w; give the name after the URL", err)
		}
		s.paths[name] = cmp.Or(s.paths[name], wholeRepository)
		return []string{name}, nil
	case len(s.paths) == 0:
		return nil, exit.Refuse(exit.Invalid, "%s has no type: settle looks for type.yaml, NAME/type.yaml and types/NAME/type.yaml, where NAME has lower-case letters, digits and _", s.origin)
	case len(given) == 0:
		return s.listNames(), nil
	}
	return given, nil
}

// compare loads a type from both the source and the project. The caller sets the outcome.
func (p *Project) compare(ctx context.Context, from *source, name string) (c Change, err error) {
	c = Change{name: name, dir: p.locate(name), former: p.origins[name]}
	if c.offer, err = from.load(name); err != nil {
		return c, err
	}
	c.now, err = p.inspect(ctx, name)
	return c, err
}

func (c *Change) isInPlace() bool { return c.now.files.sum() == c.offer.origin.Checksum }

func (c *Change) isSourceUnchanged() bool { return c.former.Checksum == c.offer.origin.Checksum }

// decideAdd decides how to add a type. It never replaces an existing folder.
func (p *Project) decideAdd(ctx context.Context, from *source, name, usedBy string) (Change, error) {
	c, err := p.compare(ctx, from, name)
	c.usedBy = usedBy
	switch {
	case err != nil:
	case c.now.state == Missing:
		c.outcome, err = added, cmp.Or(p.checkShared(&c), c.checkIgnored())
	case c.now.state == Own && c.isInPlace():
		c.outcome = recorded
	case c.now.state == Own:
		err = c.refuseTaken(c.dir + " exists already, and is the project's own: rename or delete that folder")
	case !c.former.hasSourceOf(from.origin):
		advice := "rename or delete that folder"
		if c.former.Source != Catalogue && from.origin.Source != Catalogue { // the URLs may differ only in ssh versus https
			advice = "if that is the same repository, write its URL in the same way; otherwise " + advice
		}
		err = c.refuseTaken(c.dir + " exists already, and is from " + c.former.String() + ": " + advice)
	case c.isSourceUnchanged():
		c.outcome = current
	default:
		c.outcome = kept
	}
	return c, err
}

// checkShared returns an error if the copy would shadow a type in a `types_from` directory.
func (p *Project) checkShared(c *Change) error {
	for _, dir := range p.shared {
		if other := filepath.Join(dir, c.name); isType(other) {
			return c.refuseTaken("the copy would hide " + other + ": rename that folder, or take its directory out of types_from")
		}
	}
	return nil
}

func (c *Change) refuseTaken(reason string) error {
	if c.usedBy != "" {
		return exit.Refuse(exit.Unwritten, "add %s, which %s uses: %s", c.name, c.usedBy, reason)
	}
	return exit.Refuse(exit.Unwritten, "add %s: %s", c.name, reason)
}
