package lockout

import "context"

// The access test cannot detect that nobody has the private key of a valid public key. So a run that replaces all keys of
// the admins gets a note. The run does not fail, because a timer may rotate the keys on purpose.

// predictReplacedKeys adds that note to a plan.
func (p *Policy) predictReplacedKeys(ctx context.Context) {
	o, planned := p.outsiders.Outsiders, p.run.Walked.Planned
	if planned == nil || o.List == nil {
		return
	}
	o.Survey = p.machine.Survey(ctx, o.ListSurveyed())
	if o.WouldReplaceAllKeys(planned) {
		p.noteReplacedKeys()
	}
}

func (p *Policy) noteReplacedKeys() {
	p.run.Alert("this run replaces every ssh key of every admin", "keep the old key in the manifest until the new one has logged in")
}
