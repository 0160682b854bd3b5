package provision

import (
	"context"
	"crypto"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/providers/helper"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// errPaused is the cause of an error while the pause file exists.
var errPaused = errors.New("provisioning is paused")

// paused returns an error while provisioning is paused, nil otherwise.
func (s *server) paused() error {
	if s.pauseFile == "" {
		return nil
	}
	if _, err := os.Lstat(s.pauseFile); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return fmt.Errorf("%w, cannot run %s for %s: %s exists", errPaused, s.shown(s.helper), s.identity, s.pauseFile)
}

// answer is the outcome of one exchange with the helper.
type answer struct {
	*material
	reply   *contract.Reply
	verdict contract.Verdict
	exit    model.Exit
	tried   bool          // the helper was to be started
	took    time.Duration // zero: it was not
	mask    *secret.Redactor

	token   string // for server.jwt; see chooseToken
	notes   []string
	applied *contract.Reply // the reply, once its changes are accepted

	record      map[string]bool // see readRecord
	written     []string        // the digests for the new record
	needsRecord bool            // even an empty record has to be saved, because it shows that the present policies are foreign

	measures model.Measures // from the controller; nil if the helper ran here
}

// failure adds the helper and the server to an error of their exchange, and redacts
// secrets of the input that the helper may have repeated. The error of a sensitive
// resource leaves out every word of the helper.
func (s *server) failure(a *answer, err error) error {
	if err == nil {
		return nil
	}
	return &failed{a.mask.Redact(fmt.Sprintf("helper %s for %s: %s", s.shown(s.helper), s.identity, s.hideIfSensitive(err))), err}
}

// hideIfSensitive removes every word of the helper from the error of a sensitive resource.
func (s *server) hideIfSensitive(err error) error {
	if err == nil || !s.sensitive {
		return err
	}
	var brief interface{ Brief() string }
	if errors.As(err, &brief) {
		return errors.New(brief.Brief())
	}
	return errors.New("its answer is refused; settle helper run says why")
}

// failed is an error with a redacted text. Its cause stays reachable for errors.Is.
type failed struct {
	text string
	err  error
}

// both returns a redactor that removes the secrets of both. Each may be nil.
func both(outer model.Redactor, inner *secret.Redactor) model.Redactor {
	switch {
	case inner == nil:
		return outer
	case outer == nil:
		return inner.Stream
	}
	return func() func([]byte, bool) []byte {
		first, second := outer(), inner.Stream()
		return func(chunk []byte, end bool) []byte { return second(first(chunk, end), end) }
	}
}

func (f *failed) Error() string { return f.text }
func (f *failed) Unwrap() error { return f.err }

// ask runs the exchange up to the verdict. With keep set, it stores new keys before it
// starts the helper: the helper may sign them, and the next run must use the same.
func (s *server) ask(ctx context.Context, stage model.Stage, keep bool) (*answer, error) {
	a := &answer{material: &material{}}
	if err := s.paused(); err != nil {
		return a, err
	}
	m, err := s.prepare(ctx)
	if err != nil {
		return a, err
	}
	a.material = m
	a.mask, _ = secret.New(m.secrets) // the error is a secret that is too short to be redacted
	if keep {
		for i := range m.pending {
			if err := s.store(m.pending[i]); err != nil {
				return a, err
			}
		}
	}
	if s.place == onRemoteController {
		err = s.askController(ctx, a)
	} else {
		err = s.runHelper(ctx, stage, a)
	}
	if err != nil {
		return a, s.failure(a, err)
	}
	a.verdict, err = s.judge(a, false)
	return a, err
}

// runHelper runs the helper on this machine, and stores its parsed reply in a. Its standard error may have a secret,
// such as the trace of a shell, so the callers show it only after a failure.
func (s *server) runHelper(ctx context.Context, stage model.Stage, a *answer) (err error) {
	cmd := s.process(s.helper, helperTimeout)
	cmd.Stdin, cmd.Started = a.input, stage.Started
	cmd.Redact = both(cmd.Redact, a.mask)
	start := time.Now()
	a.tried = true
	if a.exit, err = helper.Asker(proc.Run)(ctx, cmd); a.exit.Began {
		a.took = max(time.Since(start), 1)
	}
	if err == nil {
		a.reply, err = contract.ParseReply(a.exit.Reply, cmd.Redact.Redact)
	}
	return err
}

// judge returns the verdict on a reply to this machine.
func (s *server) judge(a *answer, noUpgrade bool) (contract.Verdict, error) {
	situation := contract.Situation{
		Identity: s.identity, Now: time.Now(), Features: s.features, Version: a.version, NoUpgrade: noUpgrade,
		Directory: s.dir,
	}
	if s.runsHelperHere() {
		situation.SigningKey = s.signingKey
	}
	if s.features.PKI {
		situation.Key, situation.SSLDir = a.key.Public(), s.ssldir
	} else if a.reply.Certificate != "" && a.reply.Key == "" {
		key, err := s.keyThere(filepath.Join(s.sslDir(a.reply), keyFile))
		if err != nil {
			return contract.Verdict{}, err
		}
		situation.Key = key
	}
	v := contract.Judge(a.reply, situation)
	return v, s.failure(a, v.Err())
}

// keyThere returns the public part of the key at a path, nil without a key.
func (s *server) keyThere(path string) (crypto.PublicKey, error) {
	text, ok, err := s.readIfThere(path)
	if err != nil || !ok {
		return nil, err
	}
	key, err := contract.ParseKey(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return key.Public(), nil
}

// warnings returns the warnings of an exchange, whether it succeeded or failed.
func (s *server) warnings(a *answer) []string {
	list := a.exit.Warnings
	if n := len(a.verdict.Warnings); n > 0 && s.sensitive {
		return append(list, fmt.Sprintf("%d doubts about the answer; settle helper run shows them", n))
	}
	for _, f := range a.verdict.Warnings {
		list = append(list, a.mask.Redact(f.String()))
	}
	return list
}
