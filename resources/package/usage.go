package pkg

import (
	"context"
	"os"
	"strings"
)

// Contents holds the optional functions that tell pruning what packages hold and need.
type Contents struct {
	FindHolders func(ctx context.Context, paths []string) (map[string][]string, error)
	ListFiles   func(ctx context.Context, names []string) ([]string, error)
	ListOrphans func(ctx context.Context, name string) ([]string, error)
	CanInstall  func(ctx context.Context, names, removed []string) bool
}

// listSpellings returns a path, and the one without /usr if that leads to the same entry. The
// database has a path as its package spells it.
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
