// Package guess tells from the files of sshd and sudo who can log in, and whether a change takes that from the
// user who runs settle. It serves the runs that have no test of the key access, and gets no further rules.
package guess
