package survey

import (
	"context"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/units"
	"github.com/settle-cm/settle/providers/posix"
	"github.com/settle-cm/settle/resources/servers/dpkg"
)

// cover indexes what the existing project already declares or ignores.
type cover struct {
	owners   map[model.Object]*model.Resource      // the declaring resource; for a path, the resource that sets its content
	present  map[string]*model.Resource            // paths that a resource creates, with or without managing the content
	pieces   map[string][]string                   // the parts owned by line and block resources, by path
	lines    map[string]map[string]*model.Resource // line resources, by path and line text
	departed map[model.Object]bool                 // orphaned objects that settle created
	left     map[model.Object]string               // orphaned objects that settle did not wholly create, to the resource's id
	trees    map[string]*model.Resource            // directories whose content a resource manages
	own      []string                              // paths of the project and the settle binary
	ignored  *regexp.Regexp
}

// objectCommand is the object kind of a command that a file notifies, such as postmap.
const objectCommand = "exec"

func newCover(ask model.SurveyAsk, db *dpkg.Database) cover {
	c := cover{
		owners: map[model.Object]*model.Resource{}, present: map[string]*model.Resource{}, trees: map[string]*model.Resource{},
		pieces: map[string][]string{}, lines: map[string]map[string]*model.Resource{},
		departed: map[model.Object]bool{}, left: map[model.Object]string{}, ignored: compilePatterns(ask.Ignore...),
	}
	self, _ := os.Executable() // on error, the binary is treated like any large file
	c.own = []string{self}
	if ask.Dir != "" {
		c.addProject(ask.Dir, db)
	}
	if ask.Manifest == nil {
		return c
	}
	c.own = append(c.own, path.Join(ask.Dir, path.Base(ask.Manifest.Path)))
	declared := map[string]bool{}
	for i := range ask.Manifest.Resources {
		r := &ask.Manifest.Resources[i]
		if r.Off == nil {
			c.addResource(r)
			declared[r.ID()] = true
		}
	}
	for _, made := range ask.Memory.Creations {
		if !declared[made.ID] || c.findResource(made.Object) == nil && c.pieces[made.Name] == nil {
			c.addLeftover(made)
		}
	}
	return c
}

func (c *cover) addLeftover(made *model.Creation) {
	switch {
	case made.Keep || made.IsBaseline():
	case model.IsPiece(made.Part) || made.IsForeign() && made.Kind != model.ObjectKeys: // settle may not have created all of the object
		c.left[made.Object] = made.ID
	default:
		c.departed[made.Object] = true
	}
}

// explainLeft returns a message if o is orphaned and is therefore captured only when named on the command line, or else "".
func (s *survey) explainLeft(f *finding, o model.Object) string {
	if s.cover.left[o] == "" || s.isNamed(f.ID) {
		return ""
	}
	return s.cover.left[o] + " has left the manifest, and is still there: to keep it, run " +
		posix.Join([]string{"settle", "capture", f.ID})
}

// addProject excludes the project's files from the scan. It excludes all of dir, unless dir is a home or system directory.
func (c *cover) addProject(dir string, db *dpkg.Database) {
	c.own = append(c.own, dir+"/captured", dir+"/files", dir+"/secrets", dir+"/.recipients")
	isOfSystem := slices.Contains(roots, dir) || db.Holders(dir) != nil && dir != "/etc/settle"
	if path.Dir(dir) != "/home" && dir != "/" && !isOfSystem {
		c.own = append(c.own, dir)
	}
}

// compilePatterns returns a regexp that matches the given ids or paths, and everything below them. * is a wildcard.
func compilePatterns(patterns ...string) *regexp.Regexp {
	quoted := []string{`\z.`} // matches nothing, in case there are no patterns
	for _, p := range patterns {
		p = strings.ToValidUTF8(strings.TrimSuffix(strings.TrimPrefix(p, "file#"), "/"), "*")
		quoted = append(quoted, strings.ReplaceAll(regexp.QuoteMeta(p), `\*`, ".*"))
	}
	return regexp.MustCompile(`(?s)^(?:` + strings.Join(quoted, "|") + `)(?:/|$)`)
}

func (c *cover) ignores(id string) bool {
	return c.ignored.MatchString(strings.TrimPrefix(id, "file#"))
}

func (c *cover) addResource(r *model.Resource) {
	if r.Type == objectCommand {
		c.owners[model.Object{Kind: objectCommand, Name: r.Name}] = r
	}
	for _, claim := range r.Objects.Claims {
		switch {
		case claim.Kind == model.ObjectText:
			name, text, _ := strings.Cut(claim.Name, "\x00")
			if c.lines[name] == nil {
				c.lines[name] = map[string]*model.Resource{}
			}
			c.lines[name][text] = r
		case claim.Relation == model.ClaimNeeds:
		case claim.Kind == model.ObjectPath:
			c.addPath(r, claim)
		case claim.Kind == model.ObjectUnit:
			c.owners[model.UnitObject(units.FullName(claim.Name))] = r
		default:
			c.owners[claim.Object] = r
		}
	}
}

func (c *cover) addPath(r *model.Resource, claim model.Claim) {
	name := resolve(claim.Name)
	if model.IsPiece(claim.Part) {
		c.pieces[name] = append(c.pieces[name], claim.Part)
		return
	}
	c.present[name] = r
	if claim.IsExclusive() && model.Overlap(claim.Part, model.PartContent) {
		c.owners[model.PathObject(name)] = r
	}
	isCopied := r.Type == "file" && strings.HasSuffix(r.FindSource(), "/")
	isFilled := r.Type != "file" && r.Type != "mount" && claim.IsExclusive() && !slices.Contains(roots, name) && path.Dir(name) != "/"
	if isCopied || isFilled {
		c.trees[name] = r
	}
}

// findOwner returns the resource that manages a path's content, or nil, and the project file that the content comes from.
func (c *cover) findOwner(name string) (r *model.Resource, source string) {
	r = c.owners[model.PathObject(name)]
	if r != nil {
		return r, r.FindSource()
	}
	for dir := path.Dir(name); dir != "/"; dir = path.Dir(dir) {
		r = c.trees[dir]
		switch {
		case r == nil:
		case r.Type != "file":
			return r, ""
		case exists(r.FindSource() + name[len(dir):]):
			return r, path.Clean(r.FindSource() + name[len(dir):])
		}
	}
	return nil, ""
}

// findResource returns the resource that declares an object, or nil.
func (c *cover) findResource(o model.Object) *model.Resource {
	if o.Kind == model.ObjectPath && c.present[o.Name] != nil {
		return c.present[o.Name]
	}
	return c.owners[o]
}

// hasRemarked reports whether the manifest declares the path that r is about.
func (c *cover) hasRemarked(r model.Remark) bool {
	if !path.IsAbs(r.ID) {
		return false
	}
	owner, _ := c.findOwner(r.ID)
	return owner != nil || c.hasPath(r.ID)
}

func (c *cover) hasPath(name string) bool { return c.present[name] != nil || c.pieces[name] != nil }

func (c *cover) isOwn(name string) bool {
	return slices.ContainsFunc(c.own, func(dir string) bool { return disk.IsWithin(name, dir) })
}

// subtract filters out the findings that the project declares, ignores or has orphaned.
func (s *survey) subtract(ctx context.Context) {
	for _, f := range s.all {
		switch {
		case f.isAside:
		case s.cover.ignores(f.ID) && !s.isNamed(f.ID):
			s.drop(f, model.AsideIgnored)
		case f.file != nil && s.coversFile(ctx, f), f.file == nil && !f.isPart && s.cover.findResource(f.object) != nil:
			s.drop(f, model.AsideDeclared)
		case s.cover.departed[f.object] && !s.isNamed(f.ID):
			s.drop(f, model.AsideDeparted)
		}
	}
}

func (s *survey) drop(f *finding, rule model.SurveyRule) {
	f.isAside = true
	if !f.isUnlisted {
		s.setAside(strings.TrimPrefix(f.ID, "file#"), rule)
	}
}

// coversFile reports whether the manifest fully accounts for a found file.
func (s *survey) coversFile(ctx context.Context, f *finding) bool {
	name := f.file.path
	owner, _ := s.cover.findOwner(name)
	maker := s.cover.present[name]
	switch {
	case owner != nil && owner.Type != "file" && maker == nil && s.cover.pieces[name] == nil: // the file is in a checkout or an extracted archive
		return !f.isBeside && !s.isNamed(f.ID)
	case owner != nil, maker != nil && len(f.file.content) == 0:
		return true
	case s.cover.pieces[name] != nil && f.file.content != nil:
		return s.coversLines(ctx, f)
	case maker != nil && (maker.Type != "file" || maker.IsLeaf()): // such as a file with `replace: false`
		return true
	case maker != nil:
		f.Reason, f.obstacle = "only its owner or mode is declared", "give a source to "+locate(maker)
	}
	return false
}

func locate(r *model.Resource) string { return r.ID() + " at " + r.Pos.String() }
