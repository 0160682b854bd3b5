//go:build !unix

package server

import (
	"errors"
	"os"
)

type lockKind int

const (
	unlocked lockKind = iota
	shared
	exclusive
)

func setLock(*os.File, lockKind) error { return errors.ErrUnsupported }
