package facts

import (
	"cmp"
	"context"
	"maps"
	"sync"
)

// Rename wraps the functions Host and ForAnsible so that they return the facts that the machine will have once its hostname
// is name.
func Rename(ctx context.Context, name string, host func() (map[string]any, error), ansible func(string) any) (func() (map[string]any, error), func(string) any) {
	renamed := sync.OnceValues(func() (map[string]any, error) {
		all, err := host()
		if err != nil {
			return nil, err
		}
		all = maps.Clone(all)
		all["hostname"], all["fqdn"] = name, cmp.Or(fullName(ctx, name), name)
		return all, nil
	})
	return renamed, func(fact string) any {
		if fact == "fqdn" {
			return findFullNameForAnsible(ctx, name)
		}
		return ansible(fact)
	}
}
