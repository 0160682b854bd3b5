package payload

import (
	"context"
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// CallOptions determine which calls for helpers the controller serves. The zero value serves none.
type CallOptions struct {
	AreAllowed       bool // the command is an apply, or a plan with --ask-helpers
	NeedConfirmation bool // the hosts report a plan first, for --confirm or --plan
	Selection        model.Selection
	Controller       model.Controller // only the fields that come from flags
}

// maxTraversals is how often a run may reach one resource: a removal or a late package causes a second traversal.
const maxTraversals = 2

// callServer implements client.Delegate for one run of one host.
type callServer struct {
	*Payload
	ctx         context.Context // of the rollout
	on          model.Controller
	grants      []grant
	isConfirmed bool
	failures    model.Problems // notes with details that the host must not get
	needs       site.Needs
	newFiles    model.Problems // see findNewFiles
}

// grant permits a number of calls for one resource.
type grant struct {
	*site.Delegated
	left int
}

// newCallServer grants h the calls for its selected resources. Like listDelegated, it uses only the controller's own load.
func (p *Payload) newCallServer(ctx context.Context, h *hosts.Host) *callServer {
	s, found := &callServer{Payload: p, ctx: ctx, on: p.Calls.Controller}, p.checked[h.Name]
	m := found.Manifest
	if m == nil || len(found.Delegated) == 0 {
		return s
	}
	s.needs = found.Needs
	s.on.Environ, s.on.Localize, s.on.Secrets = os.Environ(), site.Localize, slices.Clone(m.SecretValues)
	for _, name := range m.Secrets {
		if value := os.Getenv(name); value != "" {
			s.on.Secrets = append(s.on.Secrets, value)
		}
	}
	selection, _ := p.Calls.Selection.AddTypes([]*model.Manifest{m}) // the host refuses an ambiguous name
	selected := selection.Select(m).Resources
	for i := range selected {
		if d := found.FindDelegated(selected[i].ID()); d != nil && len(d.Problems) == 0 {
			s.grants = append(s.grants, grant{d, maxTraversals * selected[i].Tries})
		}
	}
	s.on.Secrets = redact.WithFields(s.on.Secrets)
	return s
}

// noteFiles returns the notes about the controller's files, such as a signer's token that expires soon.
func (s *callServer) noteFiles() (notes model.Problems) {
	for _, g := range s.grants {
		for _, text := range g.ListNotes(s.on) {
			notes = append(notes, model.Problem{ID: g.ID, Note: true, Message: text})
		}
	}
	return notes
}

// Confirm implements client.Delegate.
func (s *callServer) Confirm() { s.isConfirmed = true }

// Serve implements client.Delegate.
func (s *callServer) Serve(call wire.Call, show func(runinfo.Event)) wire.Response {
	at := slices.IndexFunc(s.grants, func(g grant) bool { return g.ID == call.ID })
	switch {
	case !s.Calls.AreAllowed:
		return wire.Response{Error: "this command calls no helper"}
	case s.Calls.NeedConfirmation && !s.isConfirmed:
		return wire.Response{Error: "the plan is not confirmed"}
	case at < 0:
		return wire.Response{Error: "the resource is not selected for this host: let no fact, variable or file of the host decide whether it exists"}
	case s.grants[at].left == 0:
		return wire.Response{Error: "the host calls the helper more often than tries allows"}
	}
	g, on := &s.grants[at], s.on
	g.left--
	on.Output = func(line []byte) { show(runinfo.Event{Type: runinfo.EventOutput, ID: g.ID, Line: new(string(line))}) }
	s.serving.Lock()
	defer s.serving.Unlock()
	data, err := g.Serve(s.ctx, on, call.Request)
	s.findNewFiles(g.Delegated)
	s.failures = slices.DeleteFunc(s.failures, func(earlier model.Problem) bool { return earlier.ID == g.ID })
	if err != nil {
		s.failures = append(s.failures, model.Problem{Pos: g.Pos, ID: g.ID, Note: true, IsAlert: true, Advice: model.AdviceOf(err)})
	}
	return wire.Response{Data: data}
}
