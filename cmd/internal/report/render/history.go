package render

import (
	"bytes"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// History returns a list of runs for people, in the order given. It wraps the lines at
// the columns of a terminal, and not at all with 0.
func History(records []model.RunRecord, columns int) []byte {
	return listHistory(records, nil, columns, func(r *model.RunRecord) string {
		if r.Timer != "" {
			return describeRunUser(r)
		}
		return model.DescribeUser(r.User, r.Admin)
	})
}

// VerboseHistory is History with operators, and with the runs that AddRefused adds.
func VerboseHistory(records []model.RunRecord, refused []model.RefusedRun, columns int) []byte {
	return listHistory(records, refused, columns, describeRunUser)
}

func listHistory(records []model.RunRecord, refused []model.RefusedRun, columns int, nameUser func(*model.RunRecord) string) []byte {
	runs := make([]runinfo.PastRun, len(records))
	for i := range records {
		runs[i].RunRecord = records[i]
	}
	runs = runinfo.AddRefused(runs, refused)
	if len(runs) == 0 {
		return []byte("no runs yet\n")
	}
	var rows [][]string
	for i := range runs {
		p := &runs[i].RunRecord
		row := []string{p.Run, p.Started.UTC().Format(time.DateTime), nameUser(p), endOfRun(p)}
		if runs[i].Refusal != "" {
			row[0] = "(not started)" // settle show does not know its id
			row = append(row, runs[i].Refusal)
		} else if p.ExitCode != nil {
			row = append(row, applySummary(&model.Report{Summary: p.Summary, DurationMS: p.DurationMS})+outcomeText(p.Outcome))
		}
		rows = append(rows, row)
	}
	return wrapLines(AlignColumns(rows), columns)
}

// describeRunUser names the user of a run, and the timer or the person behind that user.
func describeRunUser(r *model.RunRecord) string {
	isSharedLogin := r.User == "root" && r.Admin == ""
	if starter := nameStarter(r); starter != r.User && (r.Timer != "" || isSharedLogin) {
		return model.DescribeUser(r.User, starter)
	}
	return model.DescribeUser(r.User, r.Admin)
}

// outcomeText returns the end of the summary of a run in the history.
func outcomeText(o model.RunOutcome) (text string) {
	if o.FailedChecks > 0 {
		text += ", " + model.CountNoun(o.FailedChecks, "check") + " failed"
	}
	switch {
	case o.IsInVain:
		text += ", nothing could be undone"
	case o.IsUndone:
		text += ", automatic undo"
	}
	if o.UndoOf != "" {
		text += ", undo of " + o.UndoOf
	}
	if o.Continues != "" {
		text += ", with the part before the reboot"
	}
	if o.Held > 0 {
		text += ", " + countHeld(o.Held)
	}
	return text
}

// endOfRun returns in words how a run of the history ended.
func endOfRun(p *model.RunRecord) string {
	switch {
	case p.Running:
		return "is running"
	case p.ContinuedBy != "":
		return "rebooted"
	case p.ExitCode == nil:
		return "was killed"
	}
	return fmt.Sprintf("exit %d", *p.ExitCode)
}

// RunHeader returns the line above the report of an earlier run.
func RunHeader(p *model.RunRecord) []byte {
	line := "run " + p.Run + " of " + p.Started.UTC().Format(time.DateTime)
	if p.User != "" {
		line += " by " + model.DescribeUser(p.User, p.Admin)
	}
	return []byte(escape.Text(line+": "+endOfRun(p)) + "\n")
}

// AlignColumns returns rows as lines whose columns are aligned.
func AlignColumns(rows [][]string) []byte {
	var b, out bytes.Buffer
	w := tabwriter.NewWriter(&b, 0, 0, 3, ' ', 0)
	for _, row := range rows {
		for i := range row {
			row[i] = escape.Text(row[i])
		}
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	_ = w.Flush()                              // a bytes.Buffer takes every write
	for line := range bytes.Lines(b.Bytes()) { // an empty last column leaves blanks at the end
		out.Write(append(bytes.TrimRight(line, " \n"), '\n'))
	}
	return out.Bytes()
}
