package provision

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// Check decides by creates and guards. Only with ask.Probe it starts the helper and
// compares the reply with the machine.
func (s *server) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	s.findOwner = ask.Owner
	d, err := s.decide(ctx, ask)
	if err != nil || !d.Act {
		s.noteAuthority(&d, nil)
		return d, err
	}
	d.Reversal = &model.Reversal{Lasting: "it asks a helper"}
	if ask.Refresh.Due != model.Yes && len(d.Guards) == 0 && !d.Missing {
		d.Reason = "would ask the helper"
	}
	s.noteTokens(&d)
	if s.place == onNoController {
		return s.checkWithoutController(d)
	}
	if ask.AskHelpers && !ask.SkipGuards {
		return s.foresee(ctx, d)
	}
	if ask.Preview {
		s.noteAuthority(&d, nil)
		d.Reason += "; plan --ask-helpers shows whether the answer changes anything"
	}
	if err := s.paused(); err != nil {
		d.Obstacles = append(d.Obstacles, err)
	}
	if err := s.findHelper(); err != nil {
		d.Obstacles = append(d.Obstacles, err)
	}
	return d, nil
}

// noteAuthority adds the results of checkAuthorityExpiry to a decision that Run does not follow.
func (s *server) noteAuthority(d *model.Decision, applied *contract.Reply) {
	notes, warnings := s.checkAuthorityExpiry(applied)
	d.NoteOnce(notes...)
	d.WarnOnce(warnings...)
}

// foresee asks the helper and describes the changes of its answer. It writes no file.
func (s *server) foresee(ctx context.Context, d model.Decision) (model.Decision, error) {
	d.Read = append(d.Read, "the helper's answer")
	a, err := s.ask(ctx, model.Stage{}, false)
	d.Warn(s.warnings(a)...)
	if err == nil {
		d, err = s.describeAnswer(d, a)
	}
	if err == nil || a.applied == nil { // otherwise checkStart has reported an expired CA
		s.noteAuthority(&d, a.applied)
	}
	return d, err
}

// describeAnswer completes a plan's decision from the helper's answer.
func (s *server) describeAnswer(d model.Decision, a *answer) (model.Decision, error) {
	reason := a.mask.Redact(a.verdict.Reason)
	switch a.verdict.Action {
	case contract.Defer:
		d.Reason = "would be deferred: " + reason
		return d, nil
	case contract.Shutdown:
		if len(s.onShutdown) == 0 {
			return d, explainIdleShutdown(reason)
		}
		d.Reason = "would be shut down: " + reason
		return d, nil
	case contract.Upgrade:
		d.Reason = "would be upgraded to " + a.reply.Upgrade
		return d, nil
	}
	changes, err := s.changes(a)
	if err != nil {
		return d, err
	}
	if err := s.checkStart(a); err != nil {
		return d, err
	}
	notes, alerts := s.noteReply(a, changes, true)
	d.Note(notes...)
	d.MarkAlerts(alerts)
	var said []string
	for i := range changes {
		said = append(said, s.describeChange(&changes[i])...)
	}
	if d.Act = len(changes) > 0; !d.Act {
		d.Reason = "as the helper says"
		return d, nil
	}
	d.Action = model.ActionChange
	d.Reason, d.Diff = "would be changed: "+strings.Join(said, ", "), s.renderDiff(changes, a.mask)
	return d, nil
}

// changes compares the files of the reply with this machine.
func (s *server) changes(a *answer) ([]change, error) {
	a.record = s.readRecord()
	targets, err := s.targets(a)
	if err != nil {
		return nil, err
	}
	changes, err := s.compare(targets)
	if err != nil {
		return nil, err
	}
	markForeign(changes, a.record)
	a.written = append(a.written, listWritten(targets, changes)...)
	if err := cmp.Or(s.refuseForeignKey(changes), s.guardAuthority(a.reply, changes)); err != nil {
		return nil, err
	}
	a.applied = a.reply
	return changes, nil
}

// checkStart returns an error if the server cannot start or connect with the files of a reply. The resource then fails, so
// that no subscriber restarts the server.
func (s *server) checkStart(a *answer) error {
	if err := s.checkCertificate(a); err != nil {
		return err
	}
	if _, expired := s.checkAuthorityExpiry(a.reply); expired != nil {
		return errors.New(expired[0])
	}
	return s.checkTrust(a.reply)
}

// Run asks the helper and carries out its answer.
func (s *server) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	if s.place == onNoController {
		return model.Effect{Ended: model.Deferred, Reason: reasonNoController}, nil
	}
	a, err := s.ask(ctx, stage, true)
	effect := model.Effect{Messages: model.NewMessages(s.warnings(a), nil), Measures: measure(a, err)}
	effect.Again = effect.Measures[measureRuns] > 0
	if err == nil {
		err = s.follow(ctx, stage, a, &effect)
	}
	if err != nil {
		effect.Output = a.mask.Redact(a.exit.Output) + effect.Output
		effect.Truncated = effect.Truncated || a.exit.Truncated
	}
	if err != nil && a.applied != nil { // checkStart has reported an expired CA
		return effect, err
	}
	notes, warnings := s.checkAuthorityExpiry(a.applied)
	effect.NoteOnce(notes...)
	effect.WarnOnce(warnings...)
	return effect, err
}

// measure returns the measures of one exchange with the helper.
func measure(a *answer, err error) model.Measures {
	if a.measures != nil {
		return a.measures
	}
	m := model.Measures{}
	if a.took > 0 {
		m[measureRuns], m[measureSeconds] = 1, a.took.Seconds()
	}
	if err != nil && a.reply == nil && a.tried {
		m[measureErrors] = 1
	}
	if errors.Is(err, errPaused) {
		m[measurePaused] = 1
	}
	return m
}

// follow carries out a verdict.
func (s *server) follow(ctx context.Context, stage model.Stage, a *answer, effect *model.Effect) error {
	switch a.verdict.Action {
	case contract.Defer:
		effect.Ended, effect.Reason = model.Deferred, a.mask.Redact(a.verdict.Reason)
		return nil
	case contract.Shutdown:
		return s.shutdown(ctx, stage, a, effect)
	case contract.Upgrade:
		done, err := s.upgrade(ctx, stage, a, effect)
		if done || err != nil {
			return err
		}
	}
	changes, err := s.changes(a)
	if err != nil {
		return err
	}
	notes, alerts := s.noteReply(a, changes, false)
	effect.Note(notes...)
	effect.MarkAlerts(alerts)
	if err := s.prepareChanges(a, changes); err != nil {
		return err
	}
	if len(changes) == 0 {
		effect.Unchanged, effect.Reason = true, "as the helper says"
		s.confirm()
		return s.checkStart(a)
	}
	effect.Diff = s.renderDiff(changes, a.mask)
	var written []string
	for i := range changes {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		done, lost, err := s.write(&changes[i])
		effect.Began = effect.Began || done
		for _, attribute := range lost {
			effect.Warn(fmt.Sprintf("%s lost an attribute: %s", changes[i].path, attribute))
		}
		if err != nil {
			return err
		}
		if done {
			effect.Measures[measureWrites] = 1
		}
		written = append(written, s.describeChange(&changes[i])...)
	}
	effect.Reason = strings.Join(written, ", ")
	s.confirm()
	return cmp.Or(s.forgetRemoved(a, changes), s.checkStart(a))
}

// describeChange returns the words for one change. New directories are not mentioned.
func (s *server) describeChange(c *change) []string {
	switch {
	case c.dir && c.have.Kind == disk.Directory:
		return []string{s.name(c.path) + " owner set"}
	case c.dir:
		return nil
	case c.gone:
		return []string{s.name(c.path) + " removed"}
	case !c.replace:
		return []string{s.name(c.path) + " owner or mode set"}
	}
	return []string{s.name(c.path) + " written"}
}

// confirm removes the pending keys after they were written to their own files.
func (s *server) confirm() {
	if !s.features.PKI && !s.features.Ed25519 {
		return
	}
	for _, path := range []string{s.seedFile(), s.inSSL(keyFile)} {
		for _, waits := range s.listPendingPaths(path) {
			_, _ = s.w.Disk.Remove(waits, false) // one that stays equals the key in place
		}
	}
}
