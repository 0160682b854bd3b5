package model

// Path describes the path that a `file` manages. Copies of a Resource share it, so it must not change after the
// manifest is loaded.
//
// Resource.Path is nil for other types, and if an unread fact decides the path. The methods of Resource in this file
// then return the zero value. The step that purges a directory has a Path with only Purge.
type Path struct {
	Name           string // absolute
	IsDirectory    bool   // the path must be a directory
	IsLeaf         bool   // the path must not be a directory
	IsAbsent       bool   // the path must not exist
	Replaces       bool   // the resource replaces a directory with a file, or the reverse, by itself
	CreatesParents bool   // the resource creates missing parent directories

	// Purge removes the undeclared entries that the resource found in its directory. It runs as a separate removal,
	// but the report shows both as one resource. It is nil without `purge`.
	Purge Spec
}

// FilePath returns the path that a `file` manages, or "".
func (r *Resource) FilePath() string {
	if r.Path == nil {
		return ""
	}
	return r.Path.Name
}

// IsDirectory reports whether r is a `file` that must be a directory.
func (r *Resource) IsDirectory() bool { return r.Path != nil && r.Path.IsDirectory }

// IsLeaf reports whether r is a `file` that must not be a directory.
func (r *Resource) IsLeaf() bool { return r.Path != nil && r.Path.IsLeaf }

// IsAbsent reports whether r is a `file` that must not exist.
func (r *Resource) IsAbsent() bool { return r.Path != nil && r.Path.IsAbsent }

// CreatesParents reports whether r is a `file` that creates missing parent directories.
func (r *Resource) CreatesParents() bool { return r.Path != nil && r.Path.CreatesParents }

// Purge returns the step that purges r's directory, or nil.
func (r *Resource) Purge() Spec {
	if r.Path == nil {
		return nil
	}
	return r.Path.Purge
}
