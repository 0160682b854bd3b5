package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// HostsMarkdown returns a Markdown report of a run over ssh: each host's result, then each distinct failure, change and
// warning once, under the hosts that share it.
func HostsMarkdown(runs []runinfo.HostRun) []byte {
	titled := HostReports(runs, "markdown")
	if len(runs) < 2 {
		return Markdown(titled, Options{})
	}
	m := markdownReport{left: markdownLimit - len(cutNotice(1<<32))}
	converged, others := splitConverged(runs)
	m.block("<!-- settle:"+markerText(&titled[0])+" -->\n### "+hostsHeadline(runs, len(converged))+"\n\n"+code(runs[0].Manifest)+"\n\n", 0)
	half := m.left / 2 // reserve half of the size limit for the changes
	for _, group := range groupByHosts(others, func(r *runinfo.HostRun) []string { return []string{hostResult(&r.Report)} }) {
		m.block("- "+hostNames(group.hosts, len(runs))+": "+group.items[0]+"\n", half)
	}
	if len(converged) > 0 {
		m.block("- ✅ "+code(convergedLine(converged))+"\n", 0)
	}
	m.block("\n", 0)
	for _, list := range []func(*runinfo.HostRun) []markdownPart{listFailureParts, listChangeParts, listWarningParts} {
		for _, group := range groupByHosts(runs, list) {
			m.parts(hostNames(group.hosts, len(runs)), group.items)
		}
	}
	if m.cut > 0 {
		m.b.WriteString(cutNotice(m.cut))
	}
	return []byte(m.b.String())
}

// hostsHeadline returns the overall result, the manifest's name and the counts of hosts.
func hostsHeadline(runs []runinfo.HostRun, converged int) string {
	emblem, command, name := "✅", mode.Plan.String(), ""
	for i := range runs {
		if outcomeColor(&runs[i].Report) == red {
			emblem = "❌"
		}
		if mode.Parse(runs[i].Mode) != mode.Plan { // a host with nothing to confirm reports its plan
			command = runs[i].Mode
		}
		name = cmp.Or(name, runs[i].Name)
	}
	text := fmt.Sprintf("%s settle %s %s: %d hosts", emblem, command, code(cmp.Or(name, runs[0].Manifest)), len(runs))
	if converged > 0 {
		text += fmt.Sprintf(", %d with nothing to do", converged)
	}
	return text
}

// hostResult summarizes a host's run. It omits the duration, so that equal results can be grouped.
func hostResult(r *model.Report) string {
	parts := []string{"✅"}
	if outcomeColor(r) == red {
		parts[0] = "❌"
	}
	switch {
	case len(r.Resources) > 0 && mode.Parse(r.Mode) != mode.Plan:
		parts = append(parts, applyCounts(r)+owedText(r)+checkCounts(r))
	case len(r.Resources) > 0 || r.Error == "":
		parts = append(parts, summaryLine(r))
	}
	return strings.TrimSpace(strings.Join(append(parts, code(r.Error)), " "))
}

func hostNames(hosts []string, total int) string {
	if len(hosts) == total && total > hostsListed {
		return fmt.Sprintf("all %d hosts", total)
	}
	return code(strings.Join(hosts, ", "))
}

// markdownPart is a Markdown block or a table row. If both are set, row is the fallback when block exceeds the size limit.
type markdownPart struct{ block, row string }

// parts writes a heading for hosts, and the parts that they share.
func (m *markdownReport) parts(hosts string, parts []markdownPart) {
	if !m.block("#### "+hosts+"\n\n", 0) {
		m.cut += len(parts) // without their heading, they would appear under other hosts
		return
	}
	var rows []string
	for _, p := range parts {
		isShown := p.block != "" && m.block(p.block, markdownLimit/4)
		if !isShown && p.row != "" {
			rows = append(rows, p.row)
		}
	}
	title := ""
	if len(rows) > maxOpenRows {
		title = model.CountNoun(len(rows), "resource")
	}
	m.table(title, rows)
}

func listFailureParts(r *runinfo.HostRun) (parts []markdownPart) {
	for _, p := range r.Problems {
		parts = append(parts, markdownPart{block: "- " + code(p.String()) + "\n\n"})
	}
	for _, o := range listUnresolved(&r.Report) {
		parts = append(parts, markdownPart{failureDetailsBlock(&r.Report, o), markdownRow(resourceRow(&r.Report, o, Options{}))})
	}
	undo := markdownReport{left: markdownLimit}
	undo.undo(&r.Report, 0)
	steps := markdownRows(undoRows(&r.Report, Options{}))
	undo.table(model.CountNoun(len(steps), "step")+" of the undo", steps)
	if undo.b.Len() > 0 {
		parts = append(parts, markdownPart{block: undo.b.String()})
	}
	return parts
}

func listChangeParts(r *runinfo.HostRun) (parts []markdownPart) {
	counted := findCounted(&r.Report, Options{}, nil)
	var roles []markdownPart // added last, so that other diffs get space first
	for _, n := range listInOrder(&r.Report) {
		o := r.Resources[n]
		o.Attempts = 0
		if role := counted.begin(n); role != nil {
			parts = append(parts, markdownPart{row: markdownRow(roleRow(&r.Report, role))})
			roles = append(roles, markdownPart{block: roleBlock(&r.Report, role, true)})
		}
		if counted.has(n) {
			continue
		}
		if !isListed(&o, Options{}) || isUnresolved(&o) || o.RootCause != "" || o.Status == model.NotReached {
			continue
		}
		p := markdownPart{row: markdownRow(resourceRow(&r.Report, &o, Options{}))}
		if o.Diff != "" {
			p.block = diffBlock(&r.Report, &o)
		}
		parts = append(parts, p)
	}
	for _, row := range markdownRows(append(inSyncRows(&r.Report, Options{}), checkRows(&r.Report, false)...)) {
		parts = append(parts, markdownPart{row: row})
	}
	if block := inSyncBlock(&r.Report); block != "" {
		roles = append(roles, markdownPart{block: block})
	}
	return append(parts, roles...)
}

func listWarningParts(r *runinfo.HostRun) (parts []markdownPart) {
	for _, w := range allWarnings(&r.Report) {
		parts = append(parts, markdownPart{block: markdownWarning(w) + "\n"})
	}
	return parts
}

// hostsListed is the most hosts to name before showing a count instead.
const hostsListed = 5

// splitConverged separates the hosts that needed no change from the others.
func splitConverged(runs []runinfo.HostRun) (converged, others []runinfo.HostRun) {
	for i := range runs {
		r := &runs[i].Report
		if r.ExitCode == 0 && r.Undo == nil && outcomeColor(r) == green && r.Summary.Count[model.Stable] == r.Summary.Total {
			converged = append(converged, runs[i])
		} else {
			others = append(others, runs[i])
		}
	}
	return converged, others
}

// convergedLine returns the shared summary line of hosts that needed no change.
func convergedLine(runs []runinfo.HostRun) string {
	names, totals := make([]string, len(runs)), make([]int, len(runs))
	for i := range runs {
		names[i], totals[i] = runs[i].Host, runs[i].Summary.Total
	}
	who, what, count := strings.Join(names, ", "), "0 changed", fmt.Sprint(slices.Min(totals))
	if len(runs) > hostsListed {
		who = fmt.Sprintf("%d hosts", len(runs))
	}
	if mode.Parse(runs[0].Mode) == mode.Plan {
		what = "nothing to do"
	}
	if slices.Min(totals) < slices.Max(totals) {
		count += fmt.Sprint(" to ", slices.Max(totals))
	}
	return fmt.Sprintf("%s: %s, %s unchanged", who, what, count)
}
