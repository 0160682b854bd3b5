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
func (stampedPaths) StampDirectory(string) string   { return "" }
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

func TestReplayKeepsFailedAttempts(t *testing.T) {
	t.Parallel()
	const id = "exec#a"
	began, owe := Record{Kind: RecordBegan, Run: "1", ID: id}, Record{Kind: RecordOwed, ID: id, By: "exec#p"}
	guarded := Record{Kind: RecordBegan, Run: "1", ID: id, IsGuarded: true}
	failed := Record{Kind: RecordEnded, ID: id, End: EndFailed, Stamps: map[string]string{"x": "half"}, Absent: []string{"y"}}
	stillDue := Record{Kind: RecordEnded, ID: id, End: EndFailed, IsStillDue: true}
	onHalf, onWhole := began, began
	onHalf.Stamps, onWhole.Stamps = failed.Stamps, map[string]string{"x": "whole"}
	left, restored := stampedPaths{"x": "half"}, stampedPaths{"x": "mine"}
	for name, tt := range map[string]struct {
		records             []Record
		now                 stampedPaths
		replaced, failedRun string
	}{
		"as the refresh left it":   {[]Record{owe, began, failed}, left, "", ""},
		"restored":                 {[]Record{owe, began, failed}, restored, "x", ""},
		"untouched":                {[]Record{owe, onHalf, failed, onHalf, failed}, restored, "", ""},
		"touched by the first try": {[]Record{owe, onWhole, failed, onHalf, failed}, restored, "x", ""},
		"supplied":                 {[]Record{owe, began, failed}, stampedPaths{"y": "mine"}, "y", ""},
		"another checkout's file":  {[]Record{owe, began, failed}, stampedPaths{"z": "mine"}, "", ""},
		"a later refresh":          {[]Record{began, failed, owe}, restored, "", ""},
		"the retry is killed":      {[]Record{owe, began, failed, began}, restored, "", ""},
		"a guard may be satisfied": {[]Record{guarded, failed}, left, "", "1"},
		"killed":                   {[]Record{guarded}, left, "", "1"},
		"no guard is satisfied":    {[]Record{guarded, failed, guarded, stillDue}, left, "", ""},
		"the retry succeeds":       {[]Record{owe, guarded, failed, guarded, {Kind: RecordEnded, ID: id, End: EndChanged}}, restored, "", ""},
		"forgotten":                {[]Record{owe, guarded, failed, {Kind: RecordForget}}, restored, "", ""},
	} {
		r, replayed := &Resource{Ref: Ref{"exec", "a"}, Exec: &Exec{Creates: tt.now}}, Replay(tt.records)
		for _, memory := range []Memory{replayed, Replay(replayed.Records())} {
			if replaced, run := memory.FindReplacement(r).Path, memory.FindFailedRun(r); replaced != tt.replaced || run != tt.failedRun {
				t.Errorf("%s: got %q and %q, want %q and %q", name, replaced, run, tt.replaced, tt.failedRun)
			}
		}
	}
}

func TestRealRefreshOutranksAssumedRefresh(t *testing.T) {
	t.Parallel()
	actual := Record{Kind: RecordBegan, ID: "exec#p", Subscribers: []string{"exec#a"}}
	assumed := actual
	assumed.IsAssumed = true
	for name, tt := range map[string]struct {
		records []Record
		want    bool
	}{
		"assumed twice":    {[]Record{assumed, assumed}, true},
		"real first":       {[]Record{actual, assumed}, false},
		"real second":      {[]Record{assumed, actual}, false},
		"real, but served": {[]Record{actual, {Kind: RecordRun}, {Kind: RecordSettled, ID: "exec#a"}, assumed}, true},
	} {
		replayed := Replay(tt.records)
		for _, memory := range []Memory{replayed, Replay(replayed.Records())} {
			if got := (&Ask{Refresh: PendingRefresh{Owed: memory.Owed}}).IsRefreshAssumed(); got != tt.want {
				t.Errorf("%s: got %t", name, got)
			}
		}
	}
}
