package model

import "testing"

func TestFailedInLastsWhileARefreshIsOwed(t *testing.T) {
	t.Parallel()
	began := func(run string) Record {
		return Record{Kind: RecordBegan, Run: run, ID: "exec#a", Subscribers: []string{"exec#b"}}
	}
	ended := func(end End) Record { return Record{Kind: RecordEnded, ID: "exec#a", End: end} }
	for name, tt := range map[string]struct {
		records []Record
		want    string
	}{
		"failed":                {[]Record{began("1"), ended(EndFailed)}, "1"},
		"killed":                {[]Record{began("1")}, "1"},
		"failed after a change": {[]Record{began("1"), ended(EndChanged), began("2"), ended(EndInterrupted)}, "2"},
		"ignored":               {[]Record{began("1"), ended(EndIgnored)}, ""},
		"succeeded since":       {[]Record{began("1"), ended(EndFailed), began("2"), ended(EndStable)}, ""},
		"refreshed since":       {[]Record{began("1"), ended(EndFailed), {Kind: RecordSettled, ID: "exec#b"}}, ""},
		"forgotten":             {[]Record{began("1"), ended(EndFailed), {Kind: RecordForget, ID: "exec#a"}}, ""},
	} {
		memory := Replay(tt.records)
		compacted := Replay(memory.Records())
		if got, kept := memory.FailedIn["exec#a"], compacted.FailedIn["exec#a"]; got != tt.want || kept != tt.want {
			t.Errorf("%s: got %q, and %q after compaction, want %q", name, got, kept, tt.want)
		}
	}
}
