//go:build !unix

package file

// initialUmask is the usual umask of Unix, because this system has none.
const initialUmask uint32 = 0o022
