package survey

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/units"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/servers/credentials"
)

// isNamed reports whether exactly this id or path was given on the command line.
func (s *survey) isNamed(id string) bool {
	return slices.ContainsFunc(s.ask.Refs, func(ref model.Ref) bool { return id == ref.String() || ref.Type == "file" && id == ref.Name })
}

// includes reports whether the command-line argument ref selects id, which is a resource id, a path or a type. A path
// selects everything below it.
func includes(ref model.Ref, id string) bool {
	name := id
	if !strings.HasPrefix(id, "/") {
		_, name, _ = strings.Cut(id, "#")
	}
	return id == ref.String() || id == ref.Type || ref.Type == "file" && disk.IsWithin(name, ref.Name)
}

func (s *survey) isAskedFor(id string) bool {
	return s.ask.Refs == nil || slices.ContainsFunc(s.ask.Refs, func(ref model.Ref) bool { return includes(ref, id) })
}

// spellRefs normalizes the command-line references to match finding ids, and removes duplicates.
func (c *cover) spellRefs(refs []model.Ref) (spelled []model.Ref) {
	for _, ref := range refs {
		for name, r := range c.present {
			if ref.Type == "file" && r.Ref == ref {
				ref.Name = name
			}
		}
		switch ref.Type {
		case "file":
			ref.Name = resolve(filepath.Clean(ref.Name))
		case "service":
			ref.Name = strings.TrimSuffix(ref.Name, ".service")
		}
		if !slices.Contains(spelled, ref) {
			spelled = append(spelled, ref)
		}
	}
	return spelled
}

const askedFor = "asked for"

// lookAtRefs adds findings for the objects named on the command line, even if a rule filtered them out.
func (s *survey) lookAtRefs(ctx context.Context) {
	for _, ref := range s.ask.Refs {
		switch {
		case ref.Type == "file" && filepath.IsAbs(ref.Name):
			s.lookAtPath(ctx, ref.Name)
		case slices.ContainsFunc(s.all, func(f *finding) bool { return f.ID == ref.String() }):
		case ref.Type == "user" && s.accounts.User(ref.Name) != nil:
			s.addUser(s.accounts.User(ref.Name))
		case ref.Type == "group" && s.accounts.Group(ref.Name) != nil:
			s.addGroup(s.accounts.Group(ref.Name))
		case ref.Type == "package" && s.isInstalled(ctx, ref.Name):
			s.addPackage(ref.Name, model.FoundNew, askedFor)
		case ref.Type == "service":
			s.addUnit(units.FullName(ref.Name), model.FoundNew, askedFor)
		case filepath.IsAbs(ref.Name) && isForType(ref.Name):
			s.visit(ctx, ref.Name)
		}
	}
}

func (s *survey) isInstalled(ctx context.Context, name string) bool {
	if s.db.Installed(name) != nil {
		return true
	}
	exit, err := proc.Run(ctx, s.env.System([]string{"rpm", "--query", "--", name}))
	return err == nil && exit.Code == 0 && exit.Signal == ""
}

func (s *survey) lookAtPath(ctx context.Context, name string) {
	f, id := s.look(name), "file#"+name
	owner, source := s.cover.findOwner(name)
	switch {
	case f == nil:
	case neverCopied().MatchString(name) || f.Kind == disk.Special || name == "/":
		s.refuse(id, "it belongs to this machine alone")
	case f.Kind == disk.Directory:
		s.visit(ctx, name)
		if slices.ContainsFunc(slices.Collect(maps.Keys(s.cover.present)), func(declared string) bool { return disk.IsWithin(declared, name) }) {
			s.addGap(name, "to capture an edit of a declared file in it, name that file")
		}
	case f.Size > maxNamedBytes:
		s.refuse(id, "it is larger than 8 MiB: declare it with a URL as its source")
	case f.Kind == disk.Link:
		s.addFile(f, model.FoundNew, "link to "+f.target)
	case owner != nil && owner.Type == "file":
		s.addEdit(ctx, name, owner, source)
	case s.byObject[model.PathObject(name)] == nil:
		s.visited[name], f.content = true, s.read(name)
		if f.content != nil {
			s.addFile(f, model.FoundNew, askedFor)
		}
		isIt := func(r model.Remark) bool { return r.ID == name }
		s.Data, s.Identity = slices.DeleteFunc(s.Data, isIt), slices.DeleteFunc(s.Identity, isIt)
	}
}

// addEdit records a declared file's current content, to be copied back to its `source` in the project.
func (s *survey) addEdit(ctx context.Context, name string, owner *model.Resource, source string) {
	edit := model.HandEdit{ID: owner.ID(), Path: name, IsEncrypted: owner.Spec.About().Files.Decrypted[source] != ""}
	relative, _ := filepath.Rel(s.ask.Manifest.Dir, source) // on error, IsLocal below is false
	other := slices.IndexFunc(s.ask.Manifest.Resources, func(r model.Resource) bool {
		return r.Ref != owner.Ref && disk.IsWithin(source, r.FindSource())
	})
	place := ": make the edit by hand, for " + locate(owner)
	switch {
	case source == "":
		s.refuse("file#"+name, "its content is a text, a template or a download"+place)
	case !filepath.IsLocal(relative):
		s.refuse("file#"+name, "its source is outside of the manifest's directory"+place)
	case other >= 0:
		s.refuse("file#"+name, s.ask.Manifest.Resources[other].ID()+" has the same source"+place)
	default:
		edit.Source, edit.Written, edit.MayBeAhead = relative, dates(name).Written(), s.mayBeAhead(ctx, owner)
	}
	edit.Bytes = s.read(name)
	if edit.Bytes != nil {
		s.Edits = append(s.Edits, edit)
	}
}

// mayBeAhead reports whether a file's `source` has changed since settle wrote the file, for example through an earlier
// capture.
func (s *survey) mayBeAhead(ctx context.Context, r *model.Resource) bool {
	// On an error, there are no causes.
	d, _ := r.Check(ctx, model.Ask{
		ID: r.ID(), Last: model.LastRun{State: s.ask.Memory.LastStateOf(r)},
		SkipGuards: true,
	})
	return slices.ContainsFunc(d.Causes, func(c model.Cause) bool {
		return c.Kind == model.CauseSourceChanged || c.Kind == model.CauseManifestChanged && c.Property == "content"
	})
}

// judgeEdit looks for secrets in the lines that a manual edit would add to an unencrypted `source` file.
func (s *survey) judgeEdit(edit *model.HandEdit) {
	if edit.Source == "" { // drop the content, or a diff would print it all
		edit.Content = model.Content{Secret: s.explainSecret(edit.Path, string(edit.Bytes))}
		return
	}
	former, _ := os.ReadFile(filepath.Join(s.ask.Manifest.Dir, edit.Source)) // if unreadable, every line counts as new
	var added strings.Builder
	isPlain := true
	for line := range strings.Lines(string(edit.Bytes)) {
		if !strings.Contains(string(former), line) {
			added.WriteString(line)
			isPlain = isPlain && credentials.IsPlainSetting(strings.TrimSpace(line))
		}
	}
	edit.Secret = s.secrets.Judge(added.String())
	if !isPlain { // also consider the file's name and mode
		edit.Secret = s.explainSecret(edit.Path, added.String())
	}
}

// checkRefs reports each command-line reference that produced nothing to capture.
func (s *survey) checkRefs() {
	for _, ref := range s.ask.Refs {
		id := ref.String()
		switch {
		case slices.ContainsFunc(s.all, func(f *finding) bool { return f.isChosen && includes(ref, f.ID) }):
		case slices.ContainsFunc(s.Edits, func(e model.HandEdit) bool { return e.Path == ref.Name }):
		case slices.ContainsFunc(s.Refused, func(r model.Remark) bool { return r.ID == id }):
		case slices.ContainsFunc(s.SetAside[model.AsideDeclared], func(aside string) bool { return includes(ref, aside) }):
			s.refuse(id, "the manifest declares it already: settle plan shows what differs")
		case slices.ContainsFunc(s.Gaps, func(r model.Remark) bool { return r.ID == ref.Type || r.ID == ref.Name }):
			s.refuse(id, "it could not be examined")
		case ref.Type == "file" && filepath.IsAbs(ref.Name) && exists(ref.Name):
			s.refuse(id, "nothing in it can be captured as the admin's: name its files, or give an earlier date with --since")
		default:
			s.refuse(id, "it is not found on the machine: check its type and name")
		}
	}
}
