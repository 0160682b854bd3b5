package model

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestReplayKeepsOnlyWhatAttemptsLeft(t *testing.T) {
	t.Parallel()
	began := func(absent ...string) Record {
		return Record{Kind: RecordBegan, Run: "1", ID: "exec#a", Missing: absent != nil, Absent: absent}
	}
	failed := func(stamps map[string]string, absent ...string) Record {
		return Record{Kind: RecordEnded, ID: "exec#a", End: EndFailed, Absent: absent, Stamps: stamps}
	}
	mark := func(left []string) Record { return Record{Kind: RecordUnfinished, Run: "0", ID: "exec#a", Left: left} }
	first, second, x := map[string]string{"x": "1"}, map[string]string{"x": "2"}, []string{"x"}
	for name, tt := range map[string]struct {
		records []Record
		want    *Remains
	}{
		"nothing left":              {[]Record{began("x"), failed(nil, "x")}, nil},
		"one of two left":           {[]Record{began("x", "y"), failed(first, "y")}, &Remains{x, first}},
		"killed":                    {[]Record{began("x")}, &Remains{Paths: x}},
		"the retry fails":           {[]Record{began("x"), failed(first), began(), failed(second)}, &Remains{x, second}},
		"the retry is killed":       {[]Record{began("x"), failed(first), began()}, &Remains{Paths: x}},
		"the retry removes it":      {[]Record{began("x"), failed(first), began(), failed(nil, "x")}, nil},
		"another command misses it": {[]Record{began("x"), failed(first), {Kind: RecordBegan, ID: "exec#b", Absent: x}}, nil},
		"a refresh fails":           {[]Record{began(), failed(nil)}, nil},
		"a mark of 0.8":             {[]Record{mark(nil)}, &Remains{}},
		"its retry fails":           {[]Record{mark(nil), began(), failed(first)}, &Remains{Stamps: first}},
		"a mark of 0.11":            {[]Record{mark(x)}, &Remains{Paths: x}},
		"an empty mark of 0.11":     {[]Record{mark([]string{})}, nil},
	} {
		replayed := Replay(tt.records)
		for _, memory := range []Memory{replayed, Replay(replayed.Records())} {
			var got *Remains
			if memory.Unfinished["exec#a"] != "" {
				got = new(memory.Remains["exec#a"])
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("%s:\n%s", name, diff)
			}
		}
	}
}

// stampedPaths is a Creates with the stamps of its paths. A directory has the stamp "".
type stampedPaths map[string]string

func (p stampedPaths) List() []string               { return slices.Sorted(maps.Keys(p)) }
func (p stampedPaths) IsMissing(path string) bool   { return p[path] == "missing" }
func (stampedPaths) Sum(path string, _ bool) string { return path }
func (p stampedPaths) Stamp(path string) string     { return p[path] }

func TestRemainsCompare(t *testing.T) {
	t.Parallel()
	half := Remains{[]string{"x"}, map[string]string{"x": "half", "y": "old"}}
	for name, tt := range map[string]struct {
		remains    Remains
		now        stampedPaths
		needsRetry bool
		changed    string
	}{
		"as it was left":          {half, stampedPaths{"x": "half"}, true, ""},
		"replaced":                {half, stampedPaths{"x": "mine"}, true, "x"},
		"replaced by a directory": {half, stampedPaths{"x": ""}, true, "x"},
		"removed":                 {half, stampedPaths{"x": "missing"}, true, ""},
		"an older path changed":   {half, stampedPaths{"x": "half", "y": "new"}, true, ""},
		"no stamp":                {Remains{Paths: []string{"x"}}, stampedPaths{"x": "mine"}, true, ""},
		"unknown paths":           {Remains{}, stampedPaths{"x": "mine"}, true, ""},
		"another checkout's file": {half, stampedPaths{"z": "mine"}, false, ""},
		"a moved checkout":        {half, stampedPaths{"z": "half"}, true, ""},
		"a moved directory":       {Remains{Paths: []string{"x"}}, stampedPaths{"z": ""}, true, ""},
	} {
		if needsRetry, changed := tt.remains.Compare(tt.now); needsRetry != tt.needsRetry || changed != tt.changed {
			t.Errorf("%s: got %t and %q, want %t and %q", name, needsRetry, changed, tt.needsRetry, tt.changed)
		}
	}
}
