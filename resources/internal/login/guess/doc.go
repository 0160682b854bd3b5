// Package guess tells from the files of sshd and sudo who can log in, and whether a change takes that from the
// user who runs settle. Add no rules here: package probe asks the real programs.
package guess
