package provision

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/resources/exec"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// This file is the controller's side of helper_on: controller. It must not read the server's files, which are on the host.

// request is what a host sends to the controller. It contains no private key.
type request struct {
	Input        json.RawMessage `json:"input"`
	Provisioning string          `json:"provisioning"` // provisioning.jwt, not verified
	Token        string          `json:"token"`        // the installed server.jwt
}

// response is what the controller returns to a host.
type response struct {
	Reply    []byte         `json:"reply"`
	Token    string         `json:"token"`   // the installed token while that is current
	Secrets  []string       `json:"secrets"` // values to redact, from the reply and the host's provisioning.jwt
	Notes    []string       `json:"notes"`
	Warnings []string       `json:"warnings"`
	Measures model.Measures `json:"measures"`
	Error    string         `json:"error"` // without the helper's standard error, and without quotations of its reply
}

// invalidReplyError is why a reply is invalid. It stays on the controller, because it may quote a secret.
type invalidReplyError struct{ error }

// Brief returns the text for the host.
func (invalidReplyError) Brief() string {
	return "the reply is invalid; a note in the controller's output says why"
}

// localize returns a copy of the resource that uses the controller's paths and environment.
func (s *server) localize(on model.Controller) *server {
	local := *s
	local.w = &world{Options: s.w.Options}
	local.w.Command = func(base model.Base, argv []string) model.Command { return newControllerCommand(on, base, argv) }
	for _, path := range []*string{&local.base.Dir, &local.verify, &local.signingKey, &local.signingToken, &local.pauseFile} {
		*path = on.Localize(*path)
	}
	local.jwt = "of the host" // only for messages
	local.helper = nil
	for _, word := range s.helper {
		local.helper = append(local.helper, on.Localize(word))
	}
	return &local
}

// serve implements model.Delegation.Serve.
func (s *server) serve(ctx context.Context, on model.Controller, data []byte) (encoded []byte, withheld error) {
	a := &answer{material: &material{}}
	err := s.localize(on).answerHost(ctx, on, data, a)
	r := response{Measures: measure(a, err), Warnings: s.warnings(a)}
	if err == nil {
		r.Reply, r.Token, r.Notes = a.exit.Reply, a.token, a.notes
		r.Secrets = slices.Concat(a.secrets, listRepeated(on.Secrets, a.reply))
	} else {
		r.Error = a.mask.Redact(err.Error())
		s.showStderr(on, a)
	}
	var brief interface{ Brief() string }
	if errors.As(err, &brief) && brief.Brief() != err.Error() {
		if !s.sensitive {
			withheld = errors.New("the helper has failed: " + r.Error)
		}
		r.Error = a.mask.Redact(brief.Brief())
	}
	encoded, _ = json.Marshal(r) // cannot fail for strings and finite numbers
	return encoded, withheld
}

// showStderr passes the standard error of a failed helper to the controller's log.
func (s *server) showStderr(on model.Controller, a *answer) {
	if s.sensitive || on.Output == nil {
		return
	}
	for line := range strings.Lines(a.exit.Output) {
		on.Output([]byte(strings.TrimRight(line, "\r\n")))
	}
}

// answerHost checks a request, runs the helper, and signs the token. It stores the results in a.
func (s *server) answerHost(ctx context.Context, on model.Controller, data []byte, a *answer) error {
	if err := s.paused(); err != nil {
		return err
	}
	q, err := parseRequest(data)
	if err != nil {
		return err
	}
	situation, err := s.admit(q, a.material)
	if err != nil {
		return err
	}
	a.mask, _ = secret.New(slices.Concat(a.secrets, on.Secrets)) // a short secret cannot be redacted
	if err := s.runHelper(ctx, model.Stage{}, a); err != nil {
		return s.hideReply(err)
	}
	if a.reply.Defer || a.reply.Shutdown {
		a.verdict = contract.Judge(a.reply, situation) // the host cannot warn of keys that it does not get
		stripReply(a)
		return nil
	}
	mayApply, err := s.judgeForHost(a.reply, situation)
	if !mayApply || !s.features.Ed25519 {
		return s.hideReply(err)
	}
	err = s.chooseToken(a, q.Token)
	if on.IsPlan && a.token != q.Token { // a plan shows the change, but hands out no token
		a.token = hidden
	}
	return err
}

// hideReply keeps the text of an error about the helper's reply from the host.
func (s *server) hideReply(err error) error {
	var brief interface{ Brief() string } // a failure of the process, which quotes no reply
	if err == nil || s.sensitive || errors.As(err, &brief) {
		return s.hideIfSensitive(err)
	}
	return invalidReplyError{err}
}

// stripReply reduces a reply with defer or shutdown to that key and msg. A helper may have added credentials before it
// decided against the host.
func stripReply(a *answer) {
	key := "shutdown"
	if a.reply.Defer {
		key = "defer"
	}
	a.reply = &contract.Reply{Defer: a.reply.Defer, Shutdown: !a.reply.Defer, Msg: a.reply.Msg}
	a.exit.Reply, _ = json.Marshal(map[string]any{key: true, "msg": a.reply.Msg}) // cannot fail for these types
}

// judgeForHost reports whether the host may write the files of a reply in this run. The host judges the reply too.
func (s *server) judgeForHost(r *contract.Reply, situation contract.Situation) (mayApply bool, err error) {
	situation.Now = time.Now()
	if chain, _ := contract.ParseCertificates(r.Certificate); len(chain) > 0 && !s.features.PKI && r.Key == "" {
		situation.Key = chain[0].PublicKey // only the host can compare the certificate with its installed key
	}
	v := contract.Judge(r, situation)
	if v.Action == contract.Upgrade && s.upgradeOptional { // the host applies the rest if the upgrade fails
		situation.NoUpgrade = true
		return contract.Judge(r, situation).Action == contract.Apply, nil
	}
	return v.Action == contract.Apply, v.Err()
}

// listRepeated returns the secrets that occur in a reply. The host needs them to redact its diff, and must get no others.
func listRepeated(secrets []string, r *contract.Reply) []string {
	text := fmt.Sprintln(r.Msg, r.Configuration, r.ActionPolicies, r.OPAPolicies)
	return slices.DeleteFunc(slices.Clone(secrets), func(value string) bool { return !strings.Contains(text, value) })
}

// newControllerCommand returns the command of a helper on the controller. The controller has no run id, so a random tag
// identifies the helper's processes.
func newControllerCommand(on model.Controller, base model.Base, argv []string) model.Command {
	inherited := exec.Inherited{Environ: on.Environ, CleanEnv: on.CleanEnv, Grace: on.Grace, RunID: rand.Text()}
	return exec.NewCommands(inherited).New(base, argv)
}
