package status

import (
	"cmp"
	"context"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/remote/client"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/run/checkout"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
)

// Site is the result of settle status, and its JSON document.
type Site struct {
	Hosts []render.HostStatus `json:"hosts"`
}

// Receive adds the answer of a host, or the reason why it gave none. redact hides the secrets that the host does not know.
func (s *Site) Receive(outcome *runinfo.HostRun, answer string, redact func(string) string) {
	var h render.HostStatus
	switch {
	case outcome.Connection != "":
		h = render.HostStatus{State: render.HostUnreachable, ExitCode: exit.Later, Error: strings.TrimPrefix(outcome.Error, "unreachable: ")}
	case outcome.ExitCode != exit.OK, !client.Decode([]byte(answer), &h):
		h = newUnknown(cmp.Or(outcome.Error, "the host has sent no status"))
	}
	h.Host = outcome.Host
	if h.Last != nil && h.Error != "" { // redact may have to open vaults
		h.Error = redact(h.Error)
	}
	if h.Rejected != nil {
		h.Rejected.Error = redact(h.Rejected.Error)
	}
	for i := range h.Runs {
		run := &h.Runs[i]
		run.Running = h.Running != nil && h.Running.Run == run.Run // JSON does not carry it
		if run.Refusal != "" {
			run.Refusal = redact(run.Refusal)
		}
		if run.Report != nil {
			run.Report.Redact(redact)
		}
	}
	s.Hosts = append(s.Hosts, h)
}

// CompareCommits finds how far the hosts are behind the checkout of a directory. It asks git once for each commit.
func (s *Site) CompareCommits(ctx context.Context, dir string) {
	byCommit := map[string][]*render.HostStatus{}
	for i := range s.Hosts {
		if h := &s.Hosts[i]; h.Last != nil && h.Last.Commit != "" {
			byCommit[h.Last.Commit] = append(byCommit[h.Last.Commit], h)
		}
	}
	if len(byCommit) == 0 {
		return
	}
	project := checkout.Read(ctx, dir)
	if project.Commit == "" {
		return
	}
	for commit, hosts := range byCommit {
		behind, descends := project.CountBehind(ctx, commit)
		for _, h := range hosts {
			h.Behind, h.LacksCommit = behind, !descends
		}
	}
}

// Ending returns how the command ends: as an apply with these exit codes would.
func (s *Site) Ending() exit.Ending {
	codes := make([]int, len(s.Hosts))
	for i := range s.Hosts {
		codes[i] = exit.OfHost(s.Hosts[i].ExitCode)
	}
	return exit.OfHosts(codes, false)
}
