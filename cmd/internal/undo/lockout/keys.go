package lockout

import "context"

// The access test cannot detect that nobody has the private key of a valid public key. So a run that replaces all keys of
// the admins gets a note or, if it has no ssh connection, an unmet difference. It is not rolled back, because the previous
// key may be stolen.

const replacesAllKeys = "this run replaces every ssh key of every admin"

// predictReplacedKeys adds the note to a plan.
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

// reportReplacedKeys reports that an apply has replaced all keys.
func (p *Policy) reportReplacedKeys() {
	if p.run.Project.Guest != nil || p.machine.HasConnection() {
		p.noteReplacedKeys()
		return
	}
	p.run.AddUnmet("access", p.outsiders.List.Pos,
		replacesAllKeys+"; settle cannot test that anybody has the new private key, "+
			"so log in now, and correct the key if that fails")
}

func (p *Policy) noteReplacedKeys() {
	p.run.Alert(replacesAllKeys, "keep the old key in the manifest until the new one has logged in")
}
