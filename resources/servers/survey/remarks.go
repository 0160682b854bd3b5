package survey

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/posix"
)

// nameNeeded reports the files that selected findings mention, but that a new host would lack.
func (s *survey) nameNeeded() {
	seen := map[string]bool{}
	for _, f := range s.all {
		if !f.isChosen || f.file == nil {
			continue
		}
		for _, name := range f.file.named {
			if seen[name] || f.file.redirectsTo(name) {
				continue
			}
			seen[name] = true
			if s.isLeftOut(resolve(name)) {
				s.Needed = append(s.Needed, model.Remark{ID: name, Reason: f.file.path + " names it"})
			}
		}
	}
}

func (f *file) redirectsTo(name string) bool {
	return bytes.Contains(f.content, []byte(">"+name)) || bytes.Contains(f.content, []byte("> "+name))
}

var output = patterns(`/var/log /var/cache /var/mail *.log *.pid *.lock`)

// isLeftOut reports whether a file exists, but neither a package nor the project would recreate it.
func (s *survey) isLeftOut(name string) bool {
	f, found := &file{Dated: dates(name), path: name}, s.byObject[model.PathObject(name)]
	switch {
	case f.Kind != disk.Regular && f.Kind != disk.Link:
	case notFollowed().MatchString(name), output().MatchString(name), identity().MatchString(name):
	case derived().MatchString(name), slices.Contains(s.SetAside[model.AsideType], name):
	case s.cover.isOwn(name), s.cover.ignores(name), s.cover.hasRemarked(model.Remark{ID: name}):
	case found != nil && found.isChosen, s.db.Holders(name) != nil:
	default:
		tree := s.findNearest(name)
		return s.isWrittenByHand(f) && (tree == nil || tree.file != nil)
	}
	return false
}

// nameDiffering reports the declared files that exist but have drifted from the manifest.
func (s *survey) nameDiffering(ctx context.Context) {
	if s.ask.Refs != nil {
		return
	}
	reasons := map[string]string{}
	for name, r := range s.cover.present {
		if r.Type != "file" || !exists(name) || !s.differs(ctx, r) {
			continue
		}
		reasons[name] = "settle plan shows how"
		if dates(name).Kind == disk.Regular && r.FindSource() != "" {
			reasons[name] += "; to keep an edit of its text, run " + posix.Join([]string{"settle", "capture", name})
		}
	}
	for name := range s.cover.lines {
		if content, err := s.readQuietly(name); err == nil && reasons[name] == "" {
			reasons[name] = s.explainLostLine(name, string(content))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(reasons)) {
		if reasons[name] != "" {
			s.Differing = append(s.Differing, model.Remark{ID: name, Reason: reasons[name]})
		}
	}
}

// differs reports whether r needs a change. It returns false if r has `onlyif` or `unless`, because a scan never runs the
// manifest's commands.
func (s *survey) differs(ctx context.Context, r *model.Resource) bool {
	if r.Spec == nil || r.IsGuarded() {
		return false
	}
	d, err := r.Check(ctx, model.Ask{
		ID: r.ID(), Last: model.LastRun{State: s.ask.Memory.LastStateOf(r)},
		SkipGuards: true, Preview: true,
	})
	return err == nil && d.Act && d.Unread == nil
}
