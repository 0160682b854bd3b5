package capture

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

var marks = map[model.FindingKind]string{model.FoundNew: "+", model.FoundChanged: "~", model.FoundRemoved: "-", model.FoundUnsure: "?"}

var rules = []struct {
	model.SurveyRule
	words string
}{
	{model.AsideChecksum, "as its package has recorded it"},
	{model.AsidePackage, "a package has it"},
	{model.AsideType, "another type speaks for it"},
	{model.AsideDerived, "derived, a backup, or the machine's identity"},
	{model.AsideCopy, "a copy of a template"},
	{model.AsideImage, "came with the image"},
	{model.AsideDpkg, "written while dpkg ran"},
	{model.AsideDeclared, "the project has it"},
	{model.AsideDeparted, "settle has made it, and it has left the manifest"},
	{model.AsideUnpurged, "a removed package has left it"},
	{model.AsideIgnored, "in " + ignoreFile},
}

// text builds terminal output. It escapes control characters, since names come from the captured machine.
type text struct{ strings.Builder }

func (t *text) add(line string) { t.WriteString(strings.TrimRight(escape.Text(line), " ") + "\n") }

func (t *text) addRow(mark, id, reason string) { t.add(fmt.Sprintf("%s %-44s  %s", mark, id, reason)) }

func (t *text) addRemarks(title string, remarks []model.Remark) {
	if len(remarks) > 0 {
		t.add(title + ":")
	}
	for _, r := range remarks {
		t.addRow(" ", r.ID, r.Reason)
	}
}

// CountUncovered returns the number of findings, without the unsure ones.
func CountUncovered(s *model.Survey) int {
	return len(slices.DeleteFunc(slices.Clone(s.Findings), func(f model.Finding) bool { return f.Kind == model.FoundUnsure }))
}

func (t *text) addSurvey(s *model.Survey, isVerbose bool) {
	if !s.Since.IsZero() {
		t.add("since " + s.Since.UTC().Format("2006-01-02 15:04 UTC") + "; what is older came with the image (--since changes it)")
	}
	for i := 0; isVerbose && i < len(rules); i++ {
		for _, id := range s.SetAside[rules[i].SurveyRule] {
			t.addRow(" ", id, "set aside: "+rules[i].words)
		}
	}
	for _, f := range s.Findings {
		t.addRow(marks[f.Kind], f.ID, f.Reason)
		for _, note := range f.Notes {
			t.add("    note: " + note)
		}
	}
	t.addRemarks("data, not copied", s.Data)
	t.addRemarks("identity, not copied", s.Identity)
	t.addRemarks("needed, not copied", s.Needed)
	t.addRemarks("removed, not purged", s.Unpurged)
	t.addRemarks("declared, but different", s.Differing)
	t.addRemarks("not examined", s.Gaps)
}

// DescribeSurvey formats the findings for the terminal.
func DescribeSurvey(s *model.Survey, isVerbose bool) string {
	var t text
	t.addSurvey(s, isVerbose)
	aside, uncovered := 0, CountUncovered(s)
	for _, ids := range s.SetAside {
		aside += len(ids)
	}
	t.add(fmt.Sprintf("%d not covered, %d unsure; %d set aside, of them by date: %d of the image, %d written while dpkg ran",
		uncovered, len(s.Findings)-uncovered, aside, len(s.SetAside[model.AsideImage]), len(s.SetAside[model.AsideDpkg])))
	return t.String()
}

// DescribeWritten formats the findings and the written files for the terminal.
func DescribeWritten(s *model.Survey, w *Written, isVerbose bool) string {
	var t text
	t.addSurvey(s, isVerbose)
	t.addRemarks("replaced", w.Replaced)
	t.addRemarks("encrypted", w.Encrypted)
	readable := slices.Concat(w.Manifests, w.Clear)
	if len(readable) > 0 {
		t.add("in clear text; read them for secrets before a commit:")
	}
	for _, name := range readable {
		t.add("  " + name)
	}
	t.WriteString(DescribeNotes(w))
	if w.unowned > 0 {
		t.add("note: the new resources lack own: true, so deleting them removes nothing; settle capture --own adds it")
	}
	if len(w.Manifests) > 0 {
		t.add("wrote " + model.CountNoun(len(w.Resources), "resource") + ". It is a draft: its plan checks only what was found")
	} else if len(w.Replaced) == 0 && !w.hasRewritten {
		t.add("nothing was written")
	}
	return t.String()
}

// DescribeNotes returns the part of DescribeWritten that -q does not hide.
func DescribeNotes(w *Written) string {
	var t text
	for _, note := range w.Notes {
		t.add("note: " + note)
	}
	return t.String()
}

const notesHead = "# What this project does not bring back\n"

func describeOmissions(host string, s *model.Survey, leftOut []model.Remark) string {
	var doubts []model.Remark
	for _, f := range s.Findings {
		if f.Kind == model.FoundUnsure {
			doubts = append(doubts, model.Remark{ID: f.ID, Reason: f.Reason})
		}
		for _, note := range f.Notes {
			doubts = append(doubts, model.Remark{ID: f.ID, Reason: note})
		}
	}
	var t text
	t.addRemarks("data", s.Data)
	t.addRemarks("identity", s.Identity)
	t.addRemarks("needed", s.Needed)
	t.addRemarks("removed, not purged", s.Unpurged)
	t.addRemarks("not examined", s.Gaps)
	t.addRemarks("left out", leftOut)
	t.addRemarks("doubts", doubts)
	if t.Len() == 0 {
		return ""
	}
	return fmt.Sprintf("\n## %s, %s\n\n    %s\n", toName(host, "-"), time.Now().Format(time.DateOnly), strings.ReplaceAll(strings.TrimSpace(t.String()), "\n", "\n    "))
}
