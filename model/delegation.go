package model

import (
	"context"
	"time"
)

// Delegation is the part of a resource that the controller does in a run over ssh. A type's Decode sets Body.Delegation.
// The controller uses only the Delegation from its own load of the manifest, so a host cannot choose what runs there.
type Delegation struct {
	Identity string   // for which the host gets credentials
	Programs []string // absolute paths of the program and its arguments, which need not be files
	Keys     []string // absolute paths of signing keys and their tokens
	Problems Problems // why the controller cannot serve the resource; they do not affect a local run
	Notes    Problems // about values that a host can choose; they do not apply to a local run

	TokenFile string // absolute path of the token that the host presents, or ""

	// Serve answers a host's request, which is not trusted. The response also reports failures to the host. The error has
	// details that must stay on the controller.
	Serve func(ctx context.Context, on Controller, request []byte) (response []byte, err error)
	// ListNotes returns notes about the controller's files.
	ListNotes func(on Controller) []string
}

// Controller describes the machine and the run in which Delegation.Serve is called.
type Controller struct {
	Environ  []string
	CleanEnv bool
	Grace    time.Duration // between TERM and KILL
	IsPlan   bool
	Secrets  []string          // values to redact
	Output   func(line []byte) // receives the program's standard error
	// Localize converts the project paths in a value of the manifest to paths on the controller.
	Localize func(string) string
}
