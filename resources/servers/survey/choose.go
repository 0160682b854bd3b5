package survey

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// choose marks the findings that the command line selects, and their dependencies.
func (s *survey) choose() {
	for _, f := range s.all {
		if !f.isUnlisted && s.isAskedFor(f.ID) {
			s.take(f)
		}
	}
	s.checkRefs()
	slices.SortStableFunc(s.all, func(a, b *finding) int {
		if a.file != nil && b.file != nil {
			return strings.Compare(a.file.path, b.file.path)
		}
		return cmp.Compare(a.rank(), b.rank())
	})
}

// typeOrder orders resource types in the report and in each generated file. "" marks the position of all other types.
var typeOrder = []string{"debconf", "package", "group", "user", "git", "pip", "file", "line", "postgres_role", "postgres_database", "", "exec", "service", "ufw_rule", "ufw"}

func findRank(order []string, name string) int {
	if !slices.Contains(order, name) {
		name = ""
	}
	return slices.Index(order, name)
}

func (f *finding) rank() int {
	typeName, _, _ := strings.Cut(f.ID, "#")
	if f.Kind == model.FoundUnsure && f.file == nil {
		return len(typeOrder)
	}
	return findRank(typeOrder, typeName)
}

func (s *survey) take(f *finding) {
	if f.isAside || f.isChosen {
		return
	}
	f.isChosen = true
	for _, o := range slices.Concat(f.needs, f.requires, f.notifies) {
		if o.Kind == model.ObjectPackage && s.byObject[o] == nil && s.cover.owners[o] == nil && !s.cover.ignores("package#"+o.Name) {
			s.addPackage(o.Name, model.FoundNew, "the image had it, and "+f.ID+" needs it")
		}
		other := s.byObject[o]
		if other != nil && !other.isPart {
			other.subject = cmp.Or(other.subject, f.subject)
			s.take(other)
		}
	}
}

// declareChosen completes the draft resources for the selected findings, and sorts them.
func (s *survey) declareChosen(ctx context.Context) {
	s.learnSecrets(ctx)
	var chosen []*finding
	for _, f := range s.all {
		if f.isChosen && f.file != nil {
			s.declareFile(ctx, f)
		}
		if !f.isUnlisted {
			f.obstacle = cmp.Or(f.obstacle, s.explainLeft(f, f.object))
		}
		switch {
		case !f.isChosen:
		case f.obstacle == "":
			chosen = append(chosen, f)
		case f.object.Kind != lostEntries:
			s.refuse(f.ID, f.obstacle)
		}
	}
	s.arrange(chosen)
	for _, f := range chosen {
		s.addDrafts(f, listNaming(chosen, f))
	}
}

func (s *survey) addDrafts(f *finding, namedBy []string) {
	for _, d := range f.drafts {
		d.Subject, d.Require, d.Notify = f.subject, s.listIDs(f.requires), s.listIDs(f.notifies)
		d.IsOwnable = d.IsOwnable || s.isOwnable(f)
		if !f.isUnlisted || f.file != nil {
			d.For = f.ID
		}
		if f.head != nil {
			d.Paragraph, d.NamedBy = f.head.ID, namedBy
		}
		s.Drafts = append(s.Drafts, d)
	}
}

func compareSubjects(a, b *finding) int {
	place := func(f *finding) int {
		if f.subject == "packages" && f.file != nil { // apt sources go before the packages
			return -1
		}
		return findRank(subjects, f.subject)
	}
	return cmp.Or(cmp.Compare(place(a), place(b)), strings.Compare(a.subject, b.subject))
}

// learnSecrets collects secrets from all found files, even unselected files, because a password in one file may appear
// unlabeled in another.
func (s *survey) learnSecrets(ctx context.Context) {
	s.secrets.Add(s.ask.Secrets...)
	for _, f := range s.all {
		if f.file != nil {
			s.secrets.Learn(f.file.path, s.dropStock(ctx, f.file))
		}
	}
	for i := range s.Edits {
		s.judgeEdit(&s.Edits[i])
	}
}

// listIDs returns the ids of the resources that declare the objects, in the manifest or in this capture.
func (s *survey) listIDs(objects []model.Object) (ids []string) {
	for _, o := range objects {
		r, f := s.cover.findResource(o), s.byObject[o]
		switch {
		case r != nil:
			ids = append(ids, r.ID())
		case f != nil && f.isChosen && f.obstacle == "":
			ids = append(ids, f.drafts[0].String())
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
