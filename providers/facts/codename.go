package facts

import "os"

// Codename returns the fact host.codename without gathering the others.
func Codename() string { return codename(os.DirFS("/")) }
