package site

import (
	"context"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/git"
)

// hiddenFiles finds the files and directories whose name begins with a dot and that git does not track. Files such as
// .env and .npmrc often contain secrets, and a project without git, or with an incomplete .gitignore, would send them.
type hiddenFiles struct {
	top         string                           // absolute path of the scanned directory
	listTracked func(dir string) map[string]bool // see listTrackedHidden
	tracked     map[string]map[string]bool       // results of listTracked, by directory relative to top
}

func newHiddenFiles(ctx context.Context, top string) *hiddenFiles {
	return &hiddenFiles{
		top: top, tracked: map[string]map[string]bool{},
		listTracked: func(dir string) map[string]bool { return listTrackedHidden(ctx, dir) },
	}
}

// isWithheld reports whether a path, relative to top, stays on the controller. Only a name with a dot starts git.
func (h *hiddenFiles) isWithheld(name string) bool {
	base := path.Base(name)
	if !strings.HasPrefix(base, ".") || isExempt(base) {
		return false
	}
	checkout := h.findCheckout(name)
	if h.tracked[checkout] == nil {
		h.tracked[checkout] = h.listTracked(filepath.Join(h.top, checkout))
	}
	return !h.tracked[checkout][strings.TrimPrefix(name, checkout+"/")]
}

// exemptNames are sent although git does not track them. They hold no secret, or restrict what a command publishes:
// a site that is copied without its .htaccess is open to everyone.
var exemptNames = []string{".gitignore", ".dockerignore", ".recipients", ".htaccess", ".well-known"}

func isExempt(base string) bool {
	return strings.HasPrefix(base, ".settle") || slices.Contains(exemptNames, base)
}

// findCheckout returns the nearest nested checkout that contains name, or "." if there is none.
func (h *hiddenFiles) findCheckout(name string) string {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(h.top, dir, ".git")); err == nil {
			return dir
		}
	}
	return "."
}

// listTrackedHidden returns the tracked paths under dir that have a name with a leading dot, and their directories.
func listTrackedHidden(ctx context.Context, dir string) map[string]bool {
	out, _ := git.OfProject(ctx, dir).Run(ctx, "ls-files", "-z") // without git or a checkout, nothing is tracked
	tracked := map[string]bool{}
	for name := range strings.SplitSeq(string(out), "\x00") {
		for ; strings.Contains("/"+name, "/.") && !tracked[name]; name = path.Dir(name) {
			tracked[name] = true
		}
	}
	return tracked
}
