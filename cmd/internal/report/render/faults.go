package render

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// FaultsText returns the text output of `settle check`: a line per host, followed by a line per fault. With o.Quiet, only
// faults are shown.
func FaultsText(hosts []health.Faults, o Options) (text []byte) {
	width := 0
	for i := range hosts {
		width = max(width, columns.Cells(escape.Text(hosts[i].Host)))
	}
	for i := range hosts {
		h := &hosts[i]
		if o.Quiet && h.ExitCode == exit.OK {
			continue
		}
		text = fmt.Appendf(text, "%s  %s\n", padCell(escape.Text(h.Host), width), sumUpFaults(h, o))
		text = append(text, formatRows(listFaultRows(h, o.Quiet))...)
	}
	return text
}

func sumUpFaults(h *health.Faults, o Options) string {
	var line string
	switch state := h.DisplayState(); state {
	case health.HostUnreachable:
		return o.paint(yellow, string(state)) + "  " + escape.Text(h.Error)
	case health.HostUnknown:
		return o.paint(red, string(state)) + "  " + escape.Text(h.Error)
	case health.HostFaulty:
		line = o.paint(red, model.CountNoun(len(h.Faults), "fault"))
	default:
		line = o.paint(green, string(state)) + "  " + model.CountNoun(h.Questions, "question")
	}
	return line + textIf(h.IsApplying, "; an apply is running") + textIf(h.IsPaused, "; paused")
}

// faultRow has an id, an age and a text.
type faultRow [3]string

func listFaultRows(h *health.Faults, isQuiet bool) (rows []faultRow) {
	for _, f := range h.Faults {
		also := textIf(len(f.Also) > 0, " (also fails: "+health.AbbreviateIDs(f.Also)+")")
		rows = append(rows, faultRow{f.ID, describeSpan(h.Time.Sub(f.Since)), f.Text + also})
	}
	if isQuiet {
		return rows
	}
	for _, f := range h.Pending {
		rows = append(rows, faultRow{f.ID, describeSpan(h.Time.Sub(f.Since)), "no fault yet: " + f.Text})
	}
	for _, id := range h.NotAsked {
		rows = append(rows, faultRow{id, "not run", ""})
	}
	return rows
}

func formatRows(rows []faultRow) (text []byte) {
	var idWidth, ageWidth int
	for _, row := range rows {
		idWidth, ageWidth = max(idWidth, columns.Cells(escape.Text(row[0]))), max(ageWidth, len(row[1]))
	}
	for _, row := range rows {
		line := "  " + padCell(escape.Text(row[0]), idWidth) + "  " + padCell(row[1], ageWidth) + "  " + escape.Text(row[2])
		text = append(text, strings.TrimRight(line, " ")+"\n"...)
	}
	return text
}

func padCell(text string, width int) string {
	return text + strings.Repeat(" ", width-columns.Cells(text))
}

// describeSpan formats a fault's age as "for 5m", or "new".
func describeSpan(age time.Duration) string {
	if span, isPast := strings.CutSuffix(model.DescribeAge(age), " ago"); isPast {
		return "for " + span
	}
	return "new"
}

// FaultMetrics formats the hosts' faults for node_exporter's textfile collector. byHost adds a "host" label.
func FaultMetrics(hosts []health.Faults, manifest string, byHost bool) []byte {
	code := Family{Name: "settle_check_exit_code", Type: "gauge", Help: "Exit code of the last settle check."}
	asked := Family{Name: "settle_check_timestamp_seconds", Type: "gauge", Help: "When settle check has last asked, in seconds since 1970."}
	count := Family{Name: "settle_faults", Type: "gauge", Help: "Faults that the last settle check has found."}
	since := Family{Name: "settle_fault_since_timestamp_seconds", Type: "gauge", Help: "Since when each fault is known, in seconds since 1970."}
	for i := range hosts {
		h, labels := &hosts[i], []Label{{"manifest", manifest}}
		if byHost {
			labels = append(labels, Label{"host", h.Host})
		}
		code.Samples = append(code.Samples, Sample{Labels: labels, Value: float64(h.ExitCode)})
		if h.Error != "" { // the number of faults is unknown
			continue
		}
		asked.Samples = append(asked.Samples, Sample{Labels: labels, Value: float64(h.Time.Unix())})
		count.Samples = append(count.Samples, Sample{Labels: labels, Value: float64(len(h.Faults))})
		for _, f := range h.Faults {
			since.Samples = append(since.Samples, Sample{Labels: append(slices.Clip(labels), Label{"id", f.ID}), Value: float64(f.Since.Unix())})
		}
	}
	return exposeFamilies([]Family{code, asked, count, since})
}
