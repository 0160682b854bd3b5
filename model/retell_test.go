package model

import "testing"

func TestRetellGoesByCauses(t *testing.T) {
	of := func(kind CauseKind, path, property string) Cause {
		return Cause{Kind: kind, Object: PathObject(path), Property: property}
	}
	for _, c := range []struct {
		status       Status
		typ          string
		causes       []Cause
		reason, want string
	}{
		{Changed, "file", []Cause{of(CauseMissing, "/a", "")}, "missing (changed outside)", "was missing (changed outside)"},
		{
			Changed, "file",
			[]Cause{of(CauseMissing, "/t/missing", ""), of(CauseDiffers, "/t/b", "content")},
			"missing: missing; b: content differs, mode 0600 → 0644", "missing: was missing; b: content differed, mode 0600 → 0644",
		},
		{Changed, "file", []Cause{{Kind: CauseUnwanted, From: "link"}}, "a link is there", "a link was there"},
		{Changed, "file", []Cause{of(CauseUnwanted, "/t/x is missing", "")}, "not declared: x is missing", "not declared: x is missing"},
		{Changed, "exec", []Cause{of(CauseMissing, "/a", "creates"), of(CauseMissing, "/b", "creates")}, "creates /a, /b are missing", "/a, /b were missing"},
		{WouldRun, "exec", []Cause{of(CauseMissing, "/a", "creates")}, "creates /a is missing", "/a is missing"},
		{Failed, "exec", []Cause{of(CauseMissing, "/a", "creates")}, "creates /a is still missing", "creates /a is still missing"},
		{Changed, "exec", []Cause{{Kind: CauseUnfinished, Property: "creates"}}, "creates /a exists: it runs again; or forget it", "/a exists"},
		{
			Changed, "archive",
			[]Cause{of(CauseDiffers, "/a.tar", "checksum"), of(CauseMissing, "/a", "")},
			"checksum of /a.tar differs; /a is missing", "checksum of /a.tar differed; /a was missing",
		},
		{Changed, "service", []Cause{{Kind: CauseDiffers, Object: UnitObject("a.service"), Property: "ensure"}}, "is active (running)", "before: active (running)"},
		{Changed, "service", []Cause{{Kind: CauseRefresh, Object: UnitObject("a.service"), To: "reload"}}, "refreshed by file#a", "refreshed by file#a"},
		{Changed, "service", []Cause{{Kind: CauseRemoved}}, "no longer in the manifest", "no longer in the manifest"},
		{Changed, "exec", nil, "creates /a is missing", "/a was missing"}, // as a release stored it
	} {
		r := ResourceReport{Type: c.typ, Status: c.status, Causes: c.causes, Reason: c.reason}
		if got := r.Retell(); got != c.want {
			t.Errorf("%s %q: got %q, want %q", c.typ, c.reason, got, c.want)
		}
	}
}
