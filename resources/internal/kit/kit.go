// Package kit contains the helpers that the resource types under resources share. Start with Env, through which a type
// accesses the machine, and Driver, which implements a resource from one compare function. Writer edits files, removal.go
// prunes them, and describe.go and return.go snapshot and restore them for undo.
//
// An undo target (model.UndoTarget) is an object that undo can restore, and a reversal lists the targets of one change.
// A proof is a fingerprint that shows whether a file is still as settle wrote it.
package kit

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/internal/accounts"
)

// Env gives resource types access to the machine and to the settings of a run.
type Env struct {
	Disk     disk.Functions
	Download download.Functions
	// System builds the command for a system program, with a fixed environment plus the extra variables (KEY=VALUE).
	System func(argv []string, extra ...string) model.Command
	// Command builds a command that the manifest declares. SearchPath returns the directories that are searched for its
	// executable.
	Command    func(base model.Base, argv []string) model.Command
	SearchPath func(base model.Base) []string
	// Key returns the HMAC key stored in the state directory, or nil if there is none.
	Key       func(create bool) []byte
	Redact    model.Redactor // nil if the manifest has no secrets
	StateDir  string         // resources must not change its contents; "" if the run keeps no state
	BackupDir string         // this run's backups; "" if the run keeps no state
	Root      bool           // settle runs as root
	Setypes   *sync.Map      // maps a path to its declared SELinux type; may be nil
	// RedactState is like Redact, but also removes undeclared tokens. It is nil unless the state travels.
	RedactState    model.Redactor
	RedactDeclared model.Redactor // see resources.World
	Login          string         // the ssh user in a remote plan without --next-login; otherwise ""

	TestsAccess, HasAccess func() bool                                                         // see resources.World
	HandOver               func(ctx context.Context, isPreview bool) (isMeant, hasWorked bool) // see resources.World

	SecretFiles *SecretFiles // may be nil
	Caches      *Caches      // may be nil
}

// programTimeout is the default timeout for `validate` commands and system programs.
const programTimeout = 5 * time.Minute

// NeedRoot returns an error unless settle runs as root. work names the task in the message, such as "changing users". A
// resource's Check adds the error to Decision.Obstacles, and its Run returns it.
func (e *Env) NeedRoot(work string) error {
	if e.Root {
		return nil
	}
	return model.NotPermitted(errors.New(work + " needs root"))
}

// Sum returns an HMAC of texts, so that a reader of the journal cannot guess them. It returns "" if the state directory has
// no key. An apply that keeps state always has one.
func (e *Env) Sum(texts ...string) string {
	key := e.Key(false)
	if key == nil {
		return ""
	}
	const length = 16
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(strings.Join(texts, "\x00")))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:length])
}

// Program is one call of a system program that changes the machine.
type Program struct {
	Argv    []string
	Stdin   []byte
	Timeout time.Duration // 0 means five minutes
}

// RunSystem runs a system program, records the process in the journal, and adds its output to effect. If the program fails,
// the error ends with the last line of output.
func (e *Env) RunSystem(ctx context.Context, stage model.Stage, effect *model.Effect, p Program) error {
	defer accounts.Forget()
	cmd := e.System(p.Argv)
	cmd.Stdin, cmd.Timeout = p.Stdin, cmp.Or(p.Timeout, programTimeout)
	exit, err := stage.Record(proc.Run)(ctx, cmd)
	effect.Began, effect.Truncated = effect.Began || exit.Began, effect.Truncated || exit.Truncated
	effect.Output += exit.Output
	switch {
	case err != nil:
		return fmt.Errorf("run %s: %w", p.Argv[0], err)
	case exit.Signal == "" && exit.Code == 0:
		return nil
	case exit.Signal == "":
		effect.Exit = &exit.Code
	}
	effect.Signal = exit.Signal
	output := strings.TrimSpace(exit.Output)
	if last := output[strings.LastIndexByte(output, '\n')+1:]; last != "" {
		return fmt.Errorf("run %s: %s: %s", p.Argv[0], exit, strings.TrimPrefix(last, p.Argv[0]+": "))
	}
	return fmt.Errorf("run %s: %s", p.Argv[0], exit)
}
