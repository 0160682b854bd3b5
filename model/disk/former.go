package disk

import "io"

// Former is an entry as it was before settle removed or replaced it.
type Former struct {
	Kind    Kind                    // Regular, Directory or Link
	Content func(w io.Writer) error // writes the content of a file
	Target  string                  // of a link
	Mode    *uint32                 // nil: not known, and a file is private
	UID     *uint32                 // nil: the user that runs settle
	GID     *uint32                 // nil: the group that the directory and the system choose
	Label   string                  // of SELinux
	// Attributes are its extended attributes, with its access list. nil: not known, and a file keeps those of the
	// file that it replaces.
	Attributes map[string][]byte
	// InPlace writes the content into the file that exists, as NewFile.InPlace does.
	InPlace bool
}

// Remember returns the entry at a path as PutBack needs it, apart from its content. have is its state.
func (f *Functions) Remember(path string, have State) Former {
	return Former{
		Kind: have.Kind, Target: have.Target, Mode: &have.Mode, UID: &have.UID, GID: &have.GID,
		Label: have.Label, Attributes: f.Attributes(path),
	}
}

// PutBack writes a former entry back to a path, with its owner, mode, label and attributes. An undo, a restore and
// a removal that is taken back all write through it. It fails when the path is no longer in the state have, and
// never replaces a directory by a file or a link. Its results are those of Put.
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
	default: // a link has no mode
		n.Mode = nil
	}
	return f.Put(path, n)
}
