package survey

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/credentials"
)

// typeSubjects maps the first word of a built-in type's name to its output YAML file. Other types go to "apps".
var typeSubjects = map[string]string{
	"debconf": "packages", "timezone": "system", "locale": "system", "alternative": "system",
	"postgres": "databases", "mysql": "databases", "ufw": "firewall",
}

// askTypes adds the objects that each resource type's List function reports, and filters out the files that those types
// manage.
func (s *survey) askTypes(ctx context.Context) {
	types := slices.DeleteFunc(slices.Clone(s.ask.Types), func(t model.Type) bool { return t.List == nil })
	slices.SortFunc(types, func(a, b model.Type) int { return strings.Compare(a.Name, b.Name) })
	listings, errs := make([]model.Listing, len(types)), make([]error, len(types))
	var all sync.WaitGroup
	for i, t := range types {
		all.Go(func() { listings[i], errs[i] = t.List(ctx, model.ListAsk{Since: s.Since, Dirs: s.trees}) })
	}
	all.Wait()
	s.speakers = map[string]*finding{}
	var needed []string
	for i, t := range types {
		if errs[i] != nil {
			s.addGap(t.Name, errs[i].Error())
		}
		needed = append(needed, s.addListing(t.Name, listings[i])...)
	}
	for len(s.trees) > 0 { // walkDirectory may append to s.trees
		dir := s.trees[0]
		s.trees = s.trees[1:]
		if s.speakers[dir+"/"] == nil {
			s.walkDirectory(ctx, &file{Dated: dates(dir), path: dir})
		}
	}
	for _, name := range needed {
		s.visit(ctx, name)
	}
	s.dropSpoken(needed)
}

func (s *survey) dropSpoken(needed []string) {
	spoken := compilePatterns(slices.Collect(maps.Keys(s.speakers))...)
	for _, f := range s.all {
		switch {
		case f.file == nil || !spoken.MatchString(f.file.path):
		case slices.Contains(needed, f.file.path):
			f.isBeside = true
		case f.file.content == nil || !s.isNamed(f.ID):
			s.drop(f, model.AsideType)
		}
	}
}

// addListing adds findings for the objects that a type listed, and returns the files that they need.
func (s *survey) addListing(typeName string, listing model.Listing) (needed []string) {
	for _, note := range listing.Notes {
		s.addGap(typeName, note)
	}
	for _, name := range listing.Paths {
		s.speakers[name] = nil
	}
	for _, o := range listing.Objects {
		f := s.addListed(typeName, o)
		for _, name := range o.Paths {
			s.speakers[name] = f
			f.needs = append(f.needs, listParents(name)...)
		}
		for _, name := range o.Files {
			if compilePatterns(o.Paths...).MatchString(name) { // the file is inside the object, so it is written afterwards
				f.needs = append(f.needs, model.PathObject(name))
			} else {
				f.requires = append(f.requires, model.PathObject(name))
			}
		}
		needed = append(needed, o.Files...)
	}
	return needed
}

func (s *survey) addListed(typeName string, o model.Listed) *finding {
	f := s.add(o.Object, model.Ref{Type: typeName, Name: o.Name}, model.FoundNew, "")
	if o.IsOwnable && !o.HasData {
		s.made[o.Object] = true
	}
	family, _, _ := strings.Cut(typeName, "_")
	f.subject, f.Notes = typeSubjects[family], o.Notes
	if f.subject == "" {
		f.subject = "apps"
	}
	for _, name := range o.Packages {
		f.needs = append(f.needs, s.wantPackage(s.db.Installed(name))...)
	}
	properties := json.NewDecoder(bytes.NewReader(o.Properties)) // decode by token, since a map would lose the order
	_, err := properties.Token()
	for err == nil && properties.More() {
		key, _ := properties.Token() // Decode returns the error again
		setting := model.Setting{}
		setting.Key, _ = key.(string)
		err = properties.Decode(&setting.Value)
		isEmpty := slices.Contains([]string{`""`, "[]", "{}"}, string(setting.Value)) // invalid for a required secret
		setting.IsSecret = slices.Contains(o.Secrets, setting.Key) && !isEmpty || credentials.HasLogin(string(setting.Value))
		f.drafts[0].Settings = append(f.drafts[0].Settings, setting)
	}
	if o.HasData && !o.IsDeclared {
		s.addData(f.ID, "its declaration does not bring back what it holds")
	}
	if o.IsDeclared && o.HasData && len(o.Paths) > 0 {
		s.addData(f.ID, strings.Join(o.Notes, "; "))
	}
	if o.IsDeclared {
		s.drop(f, model.AsideDeclared)
	}
	return f
}
