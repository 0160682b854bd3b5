package disk

import "io"

// Former is a snapshot of a file, directory or symlink from before settle removed or replaced it.
type Former struct {
	Kind    Kind                    // Regular, Directory or Link
	Content func(w io.Writer) error // writes the content of a file
	Target  string                  // symlink target
	Mode    *uint32                 // nil if unknown; a file then gets mode 0600
	UID     *uint32                 // nil: the user that runs settle
	GID     *uint32                 // nil: the default group for new files in the directory
	Label   string                  // SELinux label
	// Attributes are the extended attributes, including the ACL. If nil, a file keeps the attributes of the file that it
	// replaces.
	Attributes map[string][]byte
	// InPlace overwrites the existing file instead of replacing it; see NewFile.InPlace.
	InPlace bool
}

// Remember returns a snapshot of the metadata at path, for PutBack. have is the path's current state. The caller sets
// Content.
func (f *Functions) Remember(path string, have State) Former {
	return Former{
		Kind: have.Kind, Target: have.Target, Mode: &have.Mode, UID: &have.UID, GID: &have.GID,
		Label: have.Label, Attributes: f.Attributes(path),
	}
}

// PutBack restores a snapshot to path, including owner, mode, SELinux label and extended attributes. It is used by undo, by
// restore, and to roll back a removal. It fails if path is no longer in the state have, and never replaces a directory with
// a file or symlink. It returns the results of Put.
func (f *Functions) PutBack(path string, was Former, have State) (done bool, lost []string, err error) {
	n := NewFile{
		Kind: was.Kind, Content: was.Content, Target: was.Target, Mode: was.Mode, UID: was.UID, GID: was.GID,
		Labelling: Labelling{Former: was.Label}, Attributes: was.Attributes, InPlace: was.InPlace, Was: &have,
	}
	switch was.Kind {
	case Regular:
		n.Bits = 0o600
	case Directory:
		n.Force = have.Kind != Missing
	default: // a symlink has no mode
		n.Mode = nil
	}
	return f.Put(path, n)
}
