package render

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// statusLine is one host's row in `settle status`, for both text and HTML.
type statusLine struct {
	Host, State, Age, By, Commit string
	Remarks                      []string
}

func newStatusLine(h *health.Status) statusLine {
	line := statusLine{Host: escape.Text(h.Host), State: escape.Text(string(h.DisplayState()))}
	if h.Last != nil {
		line.Age, line.By = model.DescribeAge(h.Time.Sub(h.Last.Ended())), escape.Text(nameStarter(h.Last))
		line.Commit = escape.Text(describeCommit(h))
	}
	for _, describe := range remarks {
		if remark := describe(h); remark != "" {
			line.Remarks = append(line.Remarks, escape.Text(remark))
		}
	}
	return line
}

// StatusText returns one line for each host. Quiet leaves out the hosts that need no attention.
func StatusText(hosts []health.Status, o Options) (text []byte) {
	const gap, stateColumn, leastRemark = 2, 1, 30
	var widths [5]int
	rows, ends := make([][len(widths)]string, len(hosts)), make([]string, len(hosts))
	for i := range hosts {
		line := newStatusLine(&hosts[i])
		rows[i], ends[i] = [...]string{line.Host, line.State, line.Age, line.By, line.Commit}, strings.Join(line.Remarks, "; ")
		for n, cell := range rows[i] {
			if cell != "" {
				widths[n] = max(widths[n], columns.Cells(cell)+gap)
			}
		}
	}
	for i, row := range rows {
		if o.Quiet && !hosts[i].NeedsAttention() {
			continue
		}
		line, used := "", 0
		for n, cell := range row {
			padding := strings.Repeat(" ", widths[n]-columns.Cells(cell))
			if n == stateColumn {
				cell = o.paint(styleState(hosts[i].DisplayState()).color, cell)
			}
			line, used = line+cell+padding, used+widths[n]
		}
		if o.Columns > 0 && o.Columns-used < min(leastRemark, columns.Cells(ends[i])) {
			line, used = strings.TrimRight(line, " ")+"\n"+strings.Repeat(" ", detailIndent), detailIndent
		}
		line += columns.Wrap(ends[i], used, used, o.Columns)
		text = append(text, strings.TrimRight(line, " \n")+"\n"...)
	}
	return text
}

// stateStyle is a host state's colour on the terminal (color) and in HTML (tone).
type stateStyle struct{ color, tone string }

func styleState(s health.HostState) stateStyle {
	switch s {
	case health.HostOK:
		return stateStyle{green, "run"}
	case health.HostFailed, health.HostHeld, health.HostUnknown, health.HostFaulty, health.HostWrongMachine:
		return stateStyle{red, "bad"}
	}
	return stateStyle{yellow, "change"}
}

// nameStarter returns "timer", or the person who started a run.
func nameStarter(r *model.RunRecord) string {
	if r.Timer != "" {
		return "timer"
	}
	operator, _, _ := strings.Cut(r.Operator, "@")
	return cmp.Or(operator, r.Admin, r.User)
}

func describeCommit(h *health.Status) string {
	commit := fmt.Sprintf("%.7s", h.Last.Commit)
	switch {
	case h.LacksCommit:
		return commit + " (not in this checkout)"
	case h.Behind > 0:
		return fmt.Sprintf("%s (%d behind)", commit, h.Behind)
	}
	return commit
}
