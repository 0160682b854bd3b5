package disk

// Stray is an entry of a tree that lacks the wanted owner, group or mode.
type Stray struct {
	Path  string
	Kind  Kind
	Mode  uint32
	Names int    // number of hard links
	Inode uint64 // is the same for all of them
	// Give sets the owner and group, also those of a link, and the mode. It is valid only during the visit.
	Give func() error
}

// StraySearch describes a walk over everything below a directory. It follows no link, and leaves
// out whatever is mounted there.
type StraySearch struct {
	UID, GID *uint32               // nil accepts any
	Skips    func(dir string) bool // leaves out a directory with its contents
	Visit    func(Stray) error
	// Mode returns the wanted mode of a file or a directory. nil accepts any.
	Mode func(have uint32, kind Kind) uint32
}
