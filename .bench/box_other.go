//go:build unix && !linux

package main

import (
	"context"
	"os/exec"
)

// box is a stub: disposable machines need Linux.
type box struct{}

func machineCases() []benchCase { return nil }

func (*box) stop() {}

func (*box) measure(context.Context, []string) (*exec.Cmd, string) { return nil, "" }
