package render

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// pageSite is the host table on the HTML page of `settle status`.
type pageSite struct {
	Heading, Line string
	Counts        []stateCount
	Hosts         []pageHost
}

// stateCount is a label such as "3 ok", with its colour.
type stateCount struct{ Tone, Text string }

// pageHost is a row of the HTML host table, with the runs it links to.
type pageHost struct {
	statusLine
	Key, Tone string
	LastHref  string // link to the last apply's report, or ""
	Index     pageIndex
	Runs      []pageRun
}

// StatusPage returns the HTML output of `settle status`. Each host links to its runs, and each run to its report.
func StatusPage(name string, now time.Time, hosts []health.Status) []byte {
	site := &pageSite{
		Heading: escape.Text(name), Counts: countStates(hosts),
		Line: model.CountNoun(len(hosts), "host") + ", asked at " + now.UTC().Format(time.DateTime) + " UTC",
	}
	first := 0
	for i := range hosts {
		h := &hosts[i]
		host := pageHost{statusLine: newStatusLine(h), Key: fmt.Sprintf("h%d", i), Tone: styleState(h.DisplayState()).tone}
		host.Runs = host.Index.addRuns(name, h.Runs, first, maxIndexResources/len(hosts))
		first += len(h.Runs)
		for n := range host.Runs {
			host.Runs[n].Heading = host.Host
		}
		if at := slices.IndexFunc(h.Runs, func(r runinfo.PastRun) bool { return h.Last != nil && r.Run == h.Last.Run }); at >= 0 {
			host.LastHref = host.Index.Rows[at].Href
		}
		site.Hosts = append(site.Hosts, host)
	}
	title := []string{site.Heading + ": settle status"}
	for _, count := range site.Counts {
		title = append(title, count.Text)
	}
	p := page{Title: strings.Join(title, ", "), Site: site}
	return p.bytes()
}

// countStates counts the hosts by state, the worst state first.
func countStates(hosts []health.Status) (counts []stateCount) {
	byState := map[health.HostState]int{}
	for i := range hosts {
		byState[hosts[i].DisplayState()]++
	}
	for _, state := range []health.HostState{
		health.HostWrongMachine, health.HostFailed, health.HostHeld, health.HostFaulty, health.HostUnknown,
		health.HostUnreachable, health.HostNew, health.HostDeferred, health.HostOK,
	} {
		if n := byState[state]; n > 0 {
			counts = append(counts, stateCount{styleState(state).tone, fmt.Sprintf("%d %s", n, state)})
		}
	}
	return counts
}
