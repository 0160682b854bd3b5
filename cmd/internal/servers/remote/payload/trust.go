package payload

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/model"
)

// This file has the notes about how a host could get what a helper on the controller grants to another host.

// NoteDelegated returns the model.Delegation.Notes of all selected hosts, without duplicates.
func (p *Payload) NoteDelegated() (notes model.Problems) {
	for i := range p.selected {
		for _, d := range p.listDelegated(&p.selected[i]) {
			for _, note := range d.Notes {
				if !slices.Contains(notes, note) {
					notes = append(notes, note)
				}
			}
		}
	}
	return notes
}

// noteOtherTokens returns a note for --verbose if h gets the provisioning token of another host. The controller accepts any
// valid token from any host.
func (p *Payload) noteOtherTokens(h *hosts.Host) model.Problems {
	own := slices.DeleteFunc(p.listDelegated(h), func(d site.Delegated) bool { return d.TokenFile == "" })
	if len(own) == 0 {
		return nil
	}
	for i := range p.selected {
		for _, other := range p.listDelegated(&p.selected[i]) {
			file, isLocal := site.Local(other.TokenFile)
			if !isLocal || slices.ContainsFunc(own, func(d site.Delegated) bool { return d.TokenFile == other.TokenFile }) {
				continue
			}
			if name, fate := p.site.Find(file); fate == site.Sent && p.site.Has(name) {
				return model.Problems{{
					Pos: own[0].Pos, ID: own[0].ID, Property: "jwt", Note: true, IsDetail: true,
					Message:    "the host also gets " + name + ", and can present the claims of " + p.selected[i].Name + " to the helper",
					Suggestion: "use one token for all hosts and grant rights by the inventory, or keep each token only on its host",
				}}
			}
		}
	}
	return nil
}

// findNewFiles records a note for each file that the next run would send in addition, or with new content. The caller
// holds Payload.serving, so that the temporary files of another call do not count.
func (s *callServer) findNewFiles(d *site.Delegated) {
	names, _ := s.site.ListNew(context.WithoutCancel(s.ctx), s.needs) // after an error, the next run sends nothing
	s.newFiles = nil
	for _, name := range names {
		s.newFiles = append(s.newFiles, model.Problem{
			Pos: d.Pos, ID: d.ID, Note: true, IsAlert: true,
			Message:    name + " is new in the project after the helper has run, and the next plan or apply sends it to the hosts",
			Suggestion: "move it away and let the helper write outside the project, or name it in " + bundle.IgnoreFile,
		})
	}
	for _, name := range s.site.ListModified(s.ctx, s.needs, s.began) {
		s.newFiles = append(s.newFiles, model.Problem{
			Pos: d.Pos, ID: d.ID, Note: true,
			Message:    name + " has changed during this run, and the hosts get that file",
			Suggestion: "if the helper writes it, move it out of the project, or name it in " + bundle.IgnoreFile,
		})
	}
}

// noteNewFiles returns the notes of findNewFiles that are not in the report of another host.
func (s *callServer) noteNewFiles() model.Problems {
	return slices.DeleteFunc(slices.Clone(s.newFiles), func(note model.Problem) bool {
		first, _ := s.reporters.LoadOrStore(note.Message, s)
		return first != s
	})
}
