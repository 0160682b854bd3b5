package model

// Dotenv is what the key `dotenv` adds to the environment of the commands in one file of a manifest. It includes the
// lists of the files that include that file. It must not be modified after the load.
type Dotenv struct {
	// Paths are absolute, in the order of reading, and include missing files. A stored undo command or health check has
	// only the paths, so that no value reaches the state.
	Paths []string
	// Environ has each variable of these files as NAME=VALUE, sorted. If settle's own environment has the variable, it has
	// that value.
	Environ []string
}

// ListPaths returns d.Paths, or nil if d is nil.
func (d *Dotenv) ListPaths() []string {
	if d == nil {
		return nil
	}
	return d.Paths
}

// ListEnviron returns d.Environ, or nil if d is nil.
func (d *Dotenv) ListEnviron() []string {
	if d == nil {
		return nil
	}
	return d.Environ
}
