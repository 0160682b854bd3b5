//go:build unix

package render

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

func TestBytesThatProcDropsAreCounted(t *testing.T) {
	const printed = 200_000
	script := fmt.Sprintf("yes @ | head -n %d", printed/2)
	ended, err := proc.Run(t.Context(), model.Command{Argv: []string{"/bin/sh", "-c", script}, Dir: "/", Env: os.Environ()})
	if err != nil || !ended.Truncated {
		t.Fatalf("the output is not truncated: %v", err)
	}
	got := countDropped(&model.ResourceReport{Truncated: true}, strings.Split(ended.Output, "\n"))
	if want := printed - 2*strings.Count(ended.Output, "@"); got != want {
		t.Errorf("got %d bytes, want %d", got, want)
	}
}
