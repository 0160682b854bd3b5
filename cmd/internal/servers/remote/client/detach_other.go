//go:build !unix

package client

import "syscall"

func withoutTerminal() *syscall.SysProcAttr { return nil }
