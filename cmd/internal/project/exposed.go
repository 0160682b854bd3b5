package project

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/shelltext"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/proc"
)

// warnOfExposed warns when another user may change a file that controls a run of root: the
// manifest and its values, or a program or source of a resource. It names the first such file.
// m is nil for a manifest with problems.
func warnOfExposed(m *model.Manifest, read []string, redact func(string) string) []model.Problem {
	paths, shown := make([]string, 0, len(read)), map[string]string{}
	for _, path := range read {
		if absolute, err := filepath.Abs(path); err == nil {
			if strings.HasSuffix(path, "/") { // all of a directory
				absolute += "/"
			}
			paths, shown[absolute] = append(paths, absolute), path
		}
	}
	seen := map[string]bool{}
	for i := 0; m != nil && i < len(m.Resources); i++ {
		r := &m.Resources[i]
		if r.IsDisabled() {
			continue
		}
		for _, input := range r.Spec.About().Files.Inputs {
			if seen[input] {
				continue
			}
			seen[input] = true
			if !strings.Contains(input, "/") {
				input, _ = proc.LookPath(input, "/", filepath.SplitList(os.Getenv("PATH"))) // a missing program is the resource's error
			}
			paths = append(paths, input)
		}
	}
	path, entry := files.FindExposed(slices.DeleteFunc(paths, isInTrustedCheckout))
	if path == "" {
		return nil
	}
	name := cmp.Or(shown[path], path)
	advice := model.Advice{Message: "another user may write this file, and root does what it says", Suggestion: suggestOwning(name)}
	if entry != path {
		advice = model.Advice{
			Message:    "another user may replace this file, and root does what it says: " + entry + " is writable by others or not owned by root",
			Suggestion: suggestOwning(entry),
		}
	}
	advice.Message, advice.Suggestion = redact(advice.Message), redact(advice.Suggestion) // a source or a program may be named by a secret
	return []model.Problem{{Pos: model.Pos{File: redact(name)}, Advice: advice}}
}

// suggestOwning returns the shell command that makes path writable only by root.
func suggestOwning(path string) string {
	path = shelltext.Quote(path)
	return "chown root " + path + " && chmod go-w " + path
}

// WarnOfExposedFiles warns if settle runs as root, and another user may change one of paths.
func WarnOfExposedFiles(paths []string) model.Problems {
	if len(paths) == 0 || os.Geteuid() != 0 {
		return nil
	}
	return warnOfExposed(nil, paths, func(text string) string { return text })
}

// isInTrustedCheckout reports whether path is in the checkout of a GitHub job whose action has `as-root`. The runner's user
// owns that checkout, and has sudo without a password anyway.
func isInTrustedCheckout(path string) bool {
	workspace := os.Getenv("GITHUB_WORKSPACE")
	return os.Getenv("SETTLE_ACTION_AS_ROOT") == "true" && workspace != "" && disk.IsWithin(path, workspace)
}
