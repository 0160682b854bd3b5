package pkg

import (
	"context"
	"os"
	"strings"
)

// Contents has the optional queries that pruning uses to find the files and dependencies of packages.
type Contents struct {
	FindHolders func(ctx context.Context, paths []string) (map[string][]string, error)
	ListFiles   func(ctx context.Context, names []string) ([]string, error)
	ListOrphans func(ctx context.Context, name string) ([]string, error)
	CanInstall  func(ctx context.Context, names, removed []string) bool
}

// listSpellings returns the path and, on a merged-/usr system, the equivalent path without /usr. The package database may
// list either form.
func listSpellings(name string) []string {
	short, ok := strings.CutPrefix(name, "/usr")
	if ok && strings.HasPrefix(short, "/") {
		a, errA := os.Lstat(name)
		b, errB := os.Lstat(short)
		if errA == nil && errB == nil && os.SameFile(a, b) {
			return []string{name, short}
		}
	}
	return []string{name}
}
