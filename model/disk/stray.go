package disk

// Stray is a file, directory or symlink in a tree that has the wrong owner, group or mode.
type Stray struct {
	Path  string
	Kind  Kind
	Mode  uint32
	Names int    // number of hard links
	Inode uint64 // shared by all hard links to the file
	// Give sets the wanted owner and group (even on a symlink) and mode. It is valid only during StraySearch.Visit.
	Give func() error
}

// StraySearch configures a recursive search of a directory for files with the wrong owner, group or mode. The search does
// not follow symlinks or enter mount points.
type StraySearch struct {
	UID, GID *uint32               // nil accepts any owner or group
	Skips    func(dir string) bool // reports whether to skip a directory and its contents
	Visit    func(Stray) error
	// Mode returns the wanted mode of a file or directory. If Mode is nil, any mode is accepted.
	Mode func(have uint32, kind Kind) uint32
}
