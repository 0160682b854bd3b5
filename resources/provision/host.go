package provision

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// This file is the host's side of helper_on: controller.

// reasonNoController is why a server without a configuration is deferred under --as and in a fleet.
const reasonNoController = "its helper runs on the controller, so only an apply over ssh enrolls this server"

// controllerError is a failure that the controller has reported, or the loss of the connection.
type controllerError struct{ text string }

func (e controllerError) Error() string { return "on the controller: " + e.text }

// Brief returns the whole text, because the controller has already removed what a sensitive resource must not show.
func (e controllerError) Brief() string { return e.Error() }

// askController sends the helper's input to the controller, and stores the reply and the token in a.
func (s *server) askController(ctx context.Context, a *answer) error {
	q := request{Input: a.input, Provisioning: a.provisioning}
	if s.features.Ed25519 {
		q.Token = s.readToken()
	}
	data, _ := json.Marshal(q) // cannot fail for strings and encoded JSON
	data, err := s.w.AskController(ctx, s.id, data)
	var r response
	if err == nil {
		err = json.Unmarshal(data, &r)
	}
	if err != nil {
		return controllerError{err.Error()}
	}
	a.token, a.notes, a.measures = r.Token, r.Notes, r.Measures
	a.exit.Warnings = r.Warnings
	a.mask, _ = secret.New(append(a.secrets, r.Secrets...)) // a short secret cannot be redacted
	if r.Error != "" {
		return controllerError{r.Error}
	}
	a.reply, err = contract.ParseReply(r.Reply, both(s.w.Redact, a.mask).Redact)
	return err
}

// checkWithoutController completes the decision of a run that cannot call the helper. A configured server is unchanged, so
// that a timer on the host applies the resources that depend on it.
func (s *server) checkWithoutController(d model.Decision) (model.Decision, error) {
	config, err := s.w.Disk.Look(s.config)
	if err != nil {
		return d, err
	}
	if config.Kind == disk.Missing {
		d.Reason = "would be deferred: " + reasonNoController
		return d, nil
	}
	s.noteAuthority(&d, nil)
	d.Act, d.Action = false, model.NoAction
	d.Reason = "it is configured, and only an apply over ssh calls its helper"
	due := s.warnOfRenewals()
	d.WarnOnce(due...)
	return d, nil
}

// warnOfRenewals returns a warning for the certificate and for the token, if less than a third of its validity is left.
func (s *server) warnOfRenewals() (warnings []string) {
	check := func(path string, from, until time.Time) {
		if time.Until(until) < until.Sub(from)/3 {
			warnings = append(warnings, fmt.Sprintf("%s is due for renewal, and is valid until %s; apply over ssh from the controller",
				s.name(path), formatExpiry(until)))
		}
	}
	text, _, _ := s.readIfThere(s.inSSL(certificateFile)) // an apply over ssh reports an unreadable file
	if chain, _ := contract.ParseCertificates(text); len(chain) > 0 && !s.features.Ed25519 {
		check(s.inSSL(certificateFile), chain[0].NotBefore, chain[0].NotAfter)
	}
	if claims := peekClaims(s.readToken()); claims.Expires > 0 && s.features.Ed25519 {
		check(s.tokenFile(), time.Unix(int64(claims.Issued), 0), time.Unix(int64(claims.Expires), 0))
	}
	return warnings
}
