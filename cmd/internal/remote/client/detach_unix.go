//go:build unix

package client

import "syscall"

// withoutTerminal returns the attributes of a process that has no terminal to ask on, and that no Ctrl-C reaches.
func withoutTerminal() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
