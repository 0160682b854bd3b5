package main

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

func TestWhatWasCutIsMarked(t *testing.T) {
	t.Parallel()
	e := &event{Report: []byte(`{"resources": [{"status": "failed", "command": "x", "output_truncated": true}]}`)}
	if out, err := formatReport(e); err != nil || !strings.Contains(out, "the output was cut") {
		t.Errorf("%v\n%s", err, out)
	}
	r := &status.Release{Failure: []string{"a"}, More: 145, Drift: &status.Drift{Count: 3, Resources: []string{"b"}}}
	if got := strings.Join(explain(r), "; "); got != "a; … and 145 more: settle-fleet show lists them; drift: b; … and 2 more" {
		t.Error(got)
	}
}

func TestRemarkOnOutstandingCleanups(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		run  *status.Run
		want string
	}{
		{"no run", nil, ""},
		{"only a refresh is pending", &status.Run{Summary: map[string]int{"owed": 1}}, ""},
		{"two cleanups", &status.Run{Summary: map[string]int{"owed": 2, "owed_cleanups": 2}}, "2 cleanups outstanding"},
	} {
		remarks := explain(&status.Release{State: status.OK, Run: c.run})
		if got, _, _ := strings.Cut(strings.Join(remarks, "; "), ":"); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
