package fileset

// Command is what the loader needs to compare the `inputs` of a command with the outputs of the commands that it requires. The
// command's Spec and its model.Exec share it.
type Command struct {
	Dir     string // the absolute working directory
	Inputs  Set    // Exclude applies to all items
	Outputs Set
	Items   []string // of Outputs.Include, as written
	// IsRepeatable is set for a command with `generates`, `unchanged: true` or `on_request`. Running it again is harmless, or
	// has been requested.
	IsRepeatable bool

	Required []Required // the loader sets it once it has decoded all resources
}

// Required is a command whose outputs count as inputs of a command that requires it.
type Required struct {
	ID      string
	Dir     string     // as in Command
	Items   []string   // the part of Command.Items that the `inputs` of the reader neither contain nor exclude
	Exclude Exclusions // of the outputs, and of the reader's `inputs`
}
