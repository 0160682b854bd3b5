package exit_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
)

func TestTheErrorStaysRedactedWhenAReportCannotBeWritten(t *testing.T) {
	e := exit.Ending{
		Report: &model.Report{}, Refused: exit.Refuse(exit.Usage, "no resource exec#hunter22"),
		Redact: strings.NewReplacer("hunter22", "***").Replace,
	}
	e.Finish()
	e.AddUnwritten(errors.New("no space left"))
	if want := "no resource exec#***; no space left"; e.Report.Error != want {
		t.Errorf("got %q, want %q", e.Report.Error, want)
	}
}
