package model

// Plan is the input of a walk: a manifest and the memory of earlier runs. It does
// not fix the outcome, because a guard may depend on what earlier resources do.
// A preview therefore walks it by the same rules as an apply.
type Plan struct {
	Manifest *Manifest
	Whole    *Manifest // with the resources that are not selected; nil: the same
	Memory   Memory
	Run      string // id of this run

	// A run may take several walks. A walk neither checks nor reports the resources in these two maps, by id.
	Done  map[string]Result // the results of earlier walks; their dependents see them
	Later map[string]bool   // left to a later walk, and so are their dependents; they stay not reached
}
