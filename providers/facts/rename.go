package facts

import (
	"cmp"
	"context"
	"maps"
	"sync"
)

// Rename returns Host and ForAnsible as they answer once the machine has another name.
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
