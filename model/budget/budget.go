// Package budget bounds the time and memory for loading one manifest.
package budget

import "github.com/settle-cm/settle/model"

// Work is a kind of work in loading a manifest.
type Work int

// The kinds of work. Those that end in Bytes are counted in bytes, the others by number.
const (
	FileBytes    Work = iota // of YAML that is parsed
	YAMLValues               // that are parsed
	Anchors                  // that are parsed
	Comments                 // that are parsed; adjacent lines are one
	Includes                 // entries, and the steps of finding their files
	Variables                // that are declared
	Resources                // that are decoded
	Properties               // of resources, with those of defaults
	Items                    // of lists and maps
	References               // to other resources
	Paths                    // that resources read or write
	TextBytes                // that are only copied or searched, such as the content of a file
	CheckedBytes             // that a type splits or checks, such as commands and paths
	ShellBytes               // of shell texts with values, which are parsed
	Expressions              // that are evaluated
	CodeBytes                // of conditions and CCM's expressions, which are compiled
	Steps                    // of their evaluation
	SecretBytes              // of secrets, in all forms that quoting gives them
	Mistakes                 // problems and warnings, also repeated ones
	PairSteps                // of ordering the commands with `closes`, and the resources between them
)

const splitManifest = "split it into several manifests"

// works says how much of each kind exhausts a budget by itself. Each amount takes about two
// seconds, or 600 MB, in its most expensive form: see BenchmarkLargestManifests in cmd/settle/e2e/hostile.
var works = [...]struct {
	most             int
	noun, suggestion string
}{
	FileBytes:    {80 << 20, "the size of its files", splitManifest},
	YAMLValues:   {1_900_000, "its values", splitManifest},
	Anchors:      {500_000, "its anchors", "keep only those that an alias uses"},
	Comments:     {800_000, "its comments", "take them out"},
	Includes:     {500_000, "its includes", "include fewer files, and each of them once"},
	Variables:    {600_000, "its variables", splitManifest},
	Resources:    {500_000, "its resources", splitManifest},
	Properties:   {2_000_000, "the properties of its resources", splitManifest},
	Items:        {1_500_000, "the items of its lists and maps", splitManifest},
	References:   {5_000_000, "its references", "let the resources subscribe to one that stands for many"},
	Paths:        {1_000_000, "the paths that its resources read or write", splitManifest},
	TextBytes:    {256 << 20, "its texts", "put long texts into files, and copy them with source"},
	CheckedBytes: {20 << 20, "its commands, paths and names", "put long commands into scripts"},
	ShellBytes:   {4 << 20, "its different shell texts with values", `pass the values in environment, and write "$NAME"`},
	Expressions:  {600_000, "its expressions", splitManifest},
	CodeBytes:    {2 << 20, "its different conditions and expressions", "compute their values outside, and set variables"},
	Steps:        {50_000_000, "the evaluation of its conditions and expressions", "compute their values outside, and set variables"},
	SecretBytes:  {10 << 20, "its secrets", "keep a large secret in a file, and copy it with source and sensitive: true"},
	Mistakes:     {400_000, "its repeated mistakes and warnings", "correct those that are shown"},
	PairSteps:    {50_000_000, "its pairs of commands with closes, which are nested or share steps", "let one pair open and close several things"},
}

// Budget bounds the time and memory for loading one manifest. The size of the file does
// not bound them, because defaults, aliases and for_each multiply the work. Separate
// limits would not either, because one manifest can reach all of them. So each kind of
// work uses up a share of one budget.
//
// A budget counts work and reads no clock: a slow machine loads the same manifests as a
// fast one. The zero value is a full budget, and nil is one without a limit.
type Budget struct {
	Large bool // it is ten times the usual one

	shares [len(works)]int64
	spent  int64 // their sum
}

const (
	wholeBudget int64 = 1 << 40 // the sum of the shares in a usual budget
	LargeTimes        = 10      // how many usual budgets make a large one
)

// LargeVariable is the environment variable with which a user asks for a large budget.
const LargeVariable = "SETTLE_LARGE_MANIFEST"

// Spend counts an amount of work. It returns false when the budget is exhausted: the
// caller then leaves the work undone, and reports Err.
func (b *Budget) Spend(w Work, amount int) bool {
	if b != nil && !b.IsExhausted() {
		most := int64(works[w].most)
		share := min(int64(amount), 2*LargeTimes*most) * (wholeBudget / most) // more could overflow
		b.shares[w] += share
		b.spent += share
	}
	return !b.IsExhausted()
}

// IsExhausted reports whether more work was asked for than the budget has.
func (b *Budget) IsExhausted() bool {
	return b != nil && b.spent > wholeBudget && (!b.Large || b.spent > LargeTimes*wholeBudget)
}

// Err returns nil until the budget is exhausted, and then a *model.AdviceError that names the
// kind of work with the largest share.
func (b *Budget) Err() error {
	if !b.IsExhausted() {
		return nil
	}
	largest := 0
	for w, share := range b.shares {
		if share > b.shares[largest] {
			largest = w
		}
	}
	suggestion := works[largest].suggestion
	if !b.Large {
		suggestion += "; or set " + LargeVariable + "=1"
	}
	return model.NewAdvice("the manifest is too large to load, mostly because of "+works[largest].noun, suggestion)
}
