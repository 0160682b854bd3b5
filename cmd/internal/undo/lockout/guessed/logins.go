package guessed

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/model"
)

// loginTest is the state of the real logins in a run whose manifest has no `access` section.
type loginTest struct {
	prepare sync.Once
	isDue   atomic.Bool // the run changes PAM or sshd, and the test did not refuse all admins before that
}

const (
	// loopback is the first client address to test. It needs no route, and firewalls admit it.
	loopback = "127.0.0.1"
	// maxClients limits how many addresses of an admin's recent logins are tested.
	maxClients = 3
)

// ofPAMOrSSHD matches the files of PAM and sshd, and the packages of PAM modules.
var ofPAMOrSSHD = model.Pattern(`^/etc/(pam\.|security/|ssh/sshd_config)|^(libpam-|pam_|pam$)`)

// PrepareLoginTest implements Guesses.
func (g *guesser) PrepareLoginTest(ctx context.Context, change *model.Reversal) {
	hasBetterTest := g.run.HasLogin || g.run.Project.Whole.Access != nil
	if change == nil || hasBetterTest || !g.run.HasAutoUndo() {
		return
	}
	if !slices.ContainsFunc(change.Targets, func(s model.UndoTarget) bool {
		return ofPAMOrSSHD().MatchString(s.Name)
	}) {
		return
	}
	g.logins.prepare.Do(func() {
		users := g.readUsers(ctx)
		g.logins.isDue.Store(slices.ContainsFunc(users, isAdmin) && g.findRefusals(ctx, users) == nil)
	})
}

func isAdmin(u model.Admin) bool { return u.Err == nil }

// applyLoginTest marks the admins among users as locked out if the login test refuses all of them.
func (g *guesser) applyLoginTest(ctx context.Context, users []model.Admin) {
	if !g.logins.isDue.Load() || g.findRefusals(ctx, users) == nil {
		return
	}
	_ = model.Sleep(ctx, time.Second) // sshd may be in the middle of a reload; a canceled test refuses nobody
	if !g.machine.RunsSSHD() {        // other checks report a failed sshd, and the manifest may stop it on purpose
		return
	}
	refusals := g.findRefusals(ctx, users)
	for i := range users {
		if err := refusals[users[i].Name]; err != nil {
			users[i].Err, users[i].HasSu = err, false
		}
	}
}

// findRefusals logs the admins among users in, and returns why each is refused. It returns nil as soon as one admin is not
// refused, so the usual run logs in only once.
func (g *guesser) findRefusals(ctx context.Context, users []model.Admin) (refusals map[string]error) {
	for _, u := range filter(users, isAdmin) {
		err := g.logIn(ctx, u)
		if err == nil {
			return nil
		}
		if refusals == nil {
			refusals = map[string]error{}
		}
		refusals[u.Name] = err
	}
	return refusals
}

// logIn returns an error if an admin's login is refused from loopback and from the addresses of recent logins, which PAM or
// a Match block may treat differently. It skips the addresses that AllowUsers or the admin's keys exclude.
func (g *guesser) logIn(ctx context.Context, u model.Admin) error {
	var rows model.AccessRows
	test := func(addresses []string) {
		addresses = slices.DeleteFunc(addresses, func(address string) bool { return !u.Reach.Admits(address) })
		addresses = addresses[:min(len(addresses), maxClients)]
		if len(addresses) > 0 {
			rows = append(rows, g.machine.TestAccess(ctx, &model.Access{Admins: []string{u.Name}, From: addresses, Login: true})...)
		}
	}
	if test([]string{loopback}); !rows.Has(model.AccessRoot) {
		test(slices.DeleteFunc(u.Reach.ListClients(ctx), func(address string) bool { return address == loopback }))
	}
	if !rows.ShutsOut(u.Name) || ctx.Err() != nil {
		return nil //nolint:nilerr // an interrupted test shows no lock-out
	}
	refused := rows.Filter(func(r model.AccessRow) bool { return r.Result == model.AccessNo })[0]
	return fmt.Errorf("a test login of %s from %s fails: %s; if the admins come from other addresses, list those under access",
		u.Name, refused.From, refused.Reason)
}
