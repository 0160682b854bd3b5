package main

import (
	"runtime/debug"
	"testing"
)

func TestVersionLine(t *testing.T) {
	const commit = "0123456789abcdef0123456789abcdef01234567"
	for _, row := range []struct {
		build buildInfo
		want  string
	}{
		{buildInfo{Version: "1.2.3", Commit: commit, Date: "2026-01-02T03:04:05Z"}, "settle 1.2.3 (commit 0123456789ab of 2026-01-02T03:04:05Z)"},
		{buildInfo{Version: "1.2.3", Commit: commit + modifiedMark, Date: "2026-01-02T03:04:05Z"}, "settle 1.2.3 (commit 0123456789ab of 2026-01-02T03:04:05Z, modified)"},
		{buildInfo{Version: "1.2.3"}, "settle 1.2.3 (of no known commit)"},
	} {
		if got := row.build.String(); got != row.want {
			t.Errorf("%q, want %q", got, row.want)
		}
	}
}

func TestVersionOfAModule(t *testing.T) {
	for version, want := range map[string][2]string{
		"(devel)": {}, "v1.2.3": {}, "": {}, "v1.2.3-rc.1": {}, "v0.0.0-20269902030405-0123456789ab": {},
		"v0.0.0-20260102030405-0123456789ab":         {"0123456789ab", "2026-01-02T03:04:05Z"},
		"v0.1.1-0.20260102030405-0123456789ab":       {"0123456789ab", "2026-01-02T03:04:05Z"},
		"v0.1.1-rc.1.0.20260102030405-0123456789ab":  {"0123456789ab", "2026-01-02T03:04:05Z"},
		"v0.1.1-0.20260102030405-0123456789ab+dirty": {},
	} {
		if commit, date := parsePseudoVersion(version); commit != want[0] || date != want[1] {
			t.Errorf("%s: %s of %s", version, commit, date)
		}
	}
}

func TestBuildInfo(t *testing.T) {
	setting := func(key, value string) debug.BuildSetting { return debug.BuildSetting{Key: key, Value: value} }
	commit, at := setting("vcs.revision", "0123abc"), setting("vcs.time", "2026-01-02T03:04:05Z")
	for _, row := range []struct {
		info         debug.BuildInfo
		commit, date string
	}{
		{debug.BuildInfo{Settings: []debug.BuildSetting{commit, at, setting("vcs.modified", "false")}}, "0123abc", "2026-01-02T03:04:05Z"},
		{debug.BuildInfo{Settings: []debug.BuildSetting{commit, at, setting("vcs.modified", "true")}}, "0123abc-modified", "2026-01-02T03:04:05Z"},
		{debug.BuildInfo{Main: debug.Module{Version: "v0.1.1-0.20260102030405-0123456789ab"}}, "0123456789ab", "2026-01-02T03:04:05Z"},
		{debug.BuildInfo{Main: debug.Module{Version: "(devel)"}}, "", ""}, // a bare tree
	} {
		if b := parseBuildInfo("1.2.3", &row.info); b.Version != "1.2.3" || b.Commit != row.commit || b.Date != row.date {
			t.Errorf("%+v is %+v", row.info, b)
		}
	}
}
