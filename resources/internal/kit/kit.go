// Package kit does the chores that resource types share: it turns a comparison into a decision, runs
// system programs, and reads, compares and writes files.
//
// The package cannot be renamed: exported fields of the types file and archive have one of its types.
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
	"github.com/settle-cm/settle/resources/internal/accounts"
)

// Env is the access of types to the machine, and the settings of a run.
type Env struct {
	Disk     disk.Functions
	Download download.Functions
	Run      func(context.Context, model.Command) (model.Exit, error)
	// System builds the command for a program of the system, with a fixed environment and
	// extra variables (KEY=VALUE).
	System func(argv []string, extra ...string) model.Command
	// Command builds a command that the manifest declares, and SearchPath returns the
	// directories in which its program is looked for.
	Command    func(base model.Base, argv []string) model.Command
	SearchPath func(base model.Base) []string
	LookPath   func(name, dir string, path []string) (string, error)
	// Argv splits a command line into words, and Join is its reverse.
	Argv func(line string, placeholders []model.Placeholder) ([]string, error)
	Join func(argv []string) string
	// Key returns the key of the state directory, nil without one.
	Key       func(create bool) []byte
	Redact    model.Redactor // nil: the manifest has no secrets
	StateDir  string         // no resource changes anything in it; "" without state
	BackupDir string         // of this run; "" without state
	Root      bool           // settle runs as root
	Setypes   *sync.Map      // the SELinux type that a file declares for a path; may be nil
	Login     string         // the account of a plan over ssh that names no next login; else ""

	TestsAccess, HasAccess func() bool                                                         // as in resources.World
	HandOver               func(ctx context.Context, isPreview bool) (isMeant, hasWorked bool) // the same
}

// programTimeout limits a validator or a system program whose resource has no timeout.
const programTimeout = 5 * time.Minute

// NeedRoot returns an error unless settle runs as root. work is such as "changing users". Check
// adds the error to its obstacles, and Run returns it.
func (e *Env) NeedRoot(work string) error {
	if e.Root {
		return nil
	}
	return model.NotPermitted(errors.New(work + " needs root"))
}

// Sum returns a digest of texts under the key of the state directory, so that a reader of the
// journal cannot guess them. It returns "" without a key. An apply with state has a key.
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
	Timeout time.Duration // 0: five minutes
}

// RunSystem runs a system program for a resource, and adds its output to the effect. The journal
// records the process. The error of a failure ends with the last line of the output.
func (e *Env) RunSystem(ctx context.Context, stage model.Stage, effect *model.Effect, p Program) error {
	defer accounts.Forget()
	cmd := e.System(p.Argv)
	cmd.Stdin, cmd.Timeout = p.Stdin, cmp.Or(p.Timeout, programTimeout)
	exit, err := stage.Record(e.Run)(ctx, cmd)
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
