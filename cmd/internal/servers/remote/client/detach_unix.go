//go:build unix

package client

import "syscall"

// withoutTerminal returns attributes that detach a process from the terminal, so that it cannot prompt or receive Ctrl-C.
func withoutTerminal() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
