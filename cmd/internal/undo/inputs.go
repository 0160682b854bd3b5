package undo

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/checkout"
)

// In a pipeline of commands, the fix for a bad release is an edit of the code, and the manifest stays the same. So a release
// includes the git-tracked files that its commands read. Untracked files never count, because a rebuilt output may differ
// each time.

// TrackedInputs maps each path or pattern under `inputs`, and each script, to digests of its git-tracked files. Keys and
// digests are HMACs.
type TrackedInputs map[string][]string

// These prefixes precede a pattern or a script's name in a key of TrackedInputs. A stored release without such a key does not
// differ from a checkout that has the key.
const (
	unlistedPrefix = "\x00unlisted " // checkout.InputSums.Unlisted
	scriptPrefix   = "\x00script "
)

// HashInputs converts results of checkout.SumInputs from several moments of a run.
func (d Digester) HashInputs(moments ...checkout.Sums) TrackedInputs {
	hashed := TrackedInputs{}
	add := func(name, sum string) {
		if key := d.hash(name); sum != "" {
			hashed[key] = slices.Compact(append(hashed[key], d.hash(sum)))
		}
	}
	for _, moment := range moments {
		for pattern, sums := range moment.Inputs {
			add(pattern, sums.Tracked)
			add(unlistedPrefix+pattern, sums.Unlisted)
		}
		for name, sum := range moment.Scripts {
			add(scriptPrefix+name, sum)
		}
	}
	return hashed
}

// keep returns a copy of t with the digests of now, which come from a run that has kept the hold. Of the earlier digests it
// keeps only the first, which a fresh checkout of the rolled-back commit has. It skips an input that was edited before the
// run, so that a later run can still end the hold.
func (t TrackedInputs) keep(now TrackedInputs) TrackedInputs {
	kept := TrackedInputs{}
	maps.Copy(kept, t)
	for key, digests := range now {
		if len(kept[key]) > 0 && !slices.Contains(kept[key], digests[0]) {
			continue
		}
		first := kept[key][:min(1, len(kept[key]))]
		kept[key] = slices.Compact(slices.Concat(first, digests))
	}
	return kept
}
