// Package guess estimates from the sshd and sudo configuration who can log in, and whether a change would lock out the
// caller (the user who runs settle). Packages resources and user call it. Start at [ReadAccess].
//
// Add no rules here: package probe tests logins against the real programs.
package guess
