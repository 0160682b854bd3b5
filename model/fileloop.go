package model

// FileLoop is a `for_each` that calls files(). A run uses it to name the files that the loop lacks, and to find the
// outputs of a source that has left the loop. Its functions take absolute paths, read no disk, and are not safe for
// concurrent use.
type FileLoop struct {
	Pos               // of the `for_each`
	Dir      string   // absolute; the directory of the file that has the loop
	Roots    []string // absolute; the directories that its patterns search
	Ref      Ref      // the type and name of its resources, with * for each value; zero for an include
	Item     string   // id of a resource of the loop; "" if the loop has no items
	Commands []string // ids of the commands with `creates` or `generates` on which the loop depends, also indirectly
	Later    []string // ids of the commands below the loop that have a matching path under `generates`

	NamePos Pos    // the position that all its resources have; zero for an include
	Name    string // of its resources, unevaluated; it identifies the loop in the state
	Prune   *bool  // the property `prune` of a loop of commands; nil without
	IsFixed bool   // only files decide its items and their names, so another --var cannot bring an item back

	NeedsExisting bool // each item selects a template, which is read before a command can create it

	// Matches reports whether a pattern of the loop matches path, which need not exist.
	Matches func(path string) bool
	// FindPattern returns the pattern through which a file that was missing during the load would add an item, or "".
	FindPattern func(path string) string
}
