package model

// OffCause is the condition that has turned a resource off: its own, or that of its include or its instance.
// Resources that are off by the same words have equal causes.
type OffCause struct {
	Property  string // when, control.if or control.unless
	Condition string // as it is written, with one blank for each run of white space
	// NamesEnv says that the condition names the environment in any way. Resource.Settings has only the
	// variables that a when reads by their names.
	NamesEnv bool
}
