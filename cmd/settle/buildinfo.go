package main

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// buildInfo is the output of `settle version --json`.
type buildInfo struct {
	Version string `json:"version"`
	Commit  string `json:"commit"`
	Date    string `json:"date"`
	Go      string `json:"go"`
}

// String returns the line that `settle version` prints.
func (b buildInfo) String() string {
	line := "settle " + b.Version
	if b.Commit == "" {
		return line + " (of no known commit)"
	}
	commit, modified := strings.CutSuffix(b.Commit, modifiedMark)
	line += fmt.Sprintf(" (commit %.12s of %s", commit, b.Date)
	if modified {
		line += ", modified"
	}
	return line + ")"
}

// modifiedMark is appended to the commit hash if the binary was built with uncommitted changes.
const modifiedMark = "-modified"

// readBuildInfo returns the version and commit of this binary, as recorded by the Go toolchain. The commit is empty unless
// the binary was built in a git checkout or from a module proxy.
func readBuildInfo(version string) buildInfo {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	return parseBuildInfo(version, info)
}

func parseBuildInfo(version string, info *debug.BuildInfo) buildInfo {
	b := buildInfo{Version: version, Go: runtime.Version()}
	modified := ""
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.Commit = s.Value
		case "vcs.time":
			b.Date = s.Value
		case "vcs.modified":
			if s.Value == "true" {
				modified = modifiedMark
			}
		}
	}
	if b.Commit == "" {
		b.Commit, b.Date = parsePseudoVersion(info.Main.Version)
	}
	if b.Commit != "" {
		b.Commit += modified
	}
	return b
}

var pseudoVersion = model.Pattern(`[-.](\d{14})-([0-9a-f]{12})$`)

// parsePseudoVersion extracts the commit and its time from a Go pseudo-version such as
// v0.1.1-0.20260102030405-0123456789ab.
func parsePseudoVersion(version string) (commit, date string) {
	m := pseudoVersion().FindStringSubmatch(version)
	if m == nil {
		return "", ""
	}
	t, err := time.Parse("20060102150405", m[1])
	if err != nil {
		return "", ""
	}
	return m[2], t.Format(time.RFC3339)
}
