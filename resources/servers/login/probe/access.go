package probe

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/passwd"
	"github.com/settle-cm/settle/resources/servers/user"
)

// refusal is an error meaning that the login is definitely refused. Any other error means that the test is inconclusive.
type refusal string

func (r refusal) Error() string { return string(r) }

func isRefusal(err error) bool { return errors.As(err, new(refusal)) }

// needAll combines the results of tests that must all pass. A refusal takes precedence over an inconclusive result.
func needAll(answers ...error) (answer error) {
	for _, err := range slices.Backward(answers) {
		if err != nil && (isRefusal(err) || !isRefusal(answer)) {
			answer = err
		}
	}
	return answer
}

// needOne calls try for each way until one succeeds. It returns a refusal only if all are refused. ways must not be empty.
func needOne[W any](ways []W, try func(W) error) (answer error) {
	for _, way := range ways {
		err := try(way)
		if err == nil {
			return nil
		}
		if answer == nil || isRefusal(answer) && !isRefusal(err) {
			answer = err
		}
	}
	return answer
}

// tester is the state of one access test. It caches what it reads from the host.
type tester struct {
	logsIn   bool
	accounts func() (*passwd.Table, error)
	daemon   func() (*daemon, error)
	firewall func() ([]ruleset, error)
	sudo     map[string]func() (sudoStart, error) // cached askSudo result, by admin
	turns    chan struct{}                        // semaphore limiting concurrently tested accounts
}

// newTester returns a tester for the local accounts and the given users.
func newTester(ctx context.Context, env *kit.Env, users []string) *tester {
	return &tester{
		turns:    make(chan struct{}, 4*runtime.NumCPU()),
		daemon:   sync.OnceValues(func() (*daemon, error) { return findDaemon(ctx) }),
		firewall: sync.OnceValues(func() ([]ruleset, error) { return readFirewall(ctx) }),
		accounts: sync.OnceValues(func() (*passwd.Table, error) {
			return passwd.New(env).Read(ctx, model.Ask{}, passwd.Names{Users: users})
		}),
		sudo: map[string]func() (sudoStart, error){},
	}
}

// Test tests each admin's login from each address, and returns one row per pair, in the order of the lists.
func Test(ctx context.Context, env *kit.Env, list *model.Access) model.AccessRows {
	t := newTester(ctx, env, list.Admins)
	t.logsIn = list.Login
	for _, name := range list.Admins {
		t.sudo[name] = sync.OnceValues(func() (sudoStart, error) { return t.askSudo(ctx, name) })
	}
	addresses := list.ListAddresses()
	rows := make(model.AccessRows, len(list.Admins)*len(addresses))
	var all sync.WaitGroup
	for i, from := range addresses {
		all.Go(func() {
			for j, err := range t.testAddress(ctx, from, list.Admins) {
				if ctx.Err() != nil { // a cancelled program's failure is not a refusal
					err = context.Cause(ctx)
				}
				rows[j*len(addresses)+i] = newRow(list.Admins[j], from, err)
			}
		})
	}
	all.Wait()
	return rows
}

func newRow(admin, from string, err error) model.AccessRow {
	row := model.AccessRow{Admin: admin, From: from, Result: model.AccessRoot}
	switch {
	case isRefusal(err):
		row.Result, row.Reason = model.AccessNo, err.Error()
	case err != nil:
		row.Result, row.Reason = model.AccessUnknown, err.Error()
	}
	return row
}

func (t *tester) testAddress(ctx context.Context, from string, admins []string) []error {
	p, unreached := t.findPath(ctx, from)
	defer p.close()
	answers := make([]error, len(admins))
	var all sync.WaitGroup
	for i, name := range admins {
		all.Go(func() {
			t.turns <- struct{}{}
			defer func() { <-t.turns }()
			answers[i] = unreached
			if !isRefusal(unreached) {
				answers[i] = needAll(unreached, t.testAdmin(ctx, name, p))
			}
		})
	}
	all.Wait()
	return answers
}

// testAdmin tests an admin's account, sudo rights and ssh login. It skips the login if p has no reachable sshd address.
func (t *tester) testAdmin(ctx context.Context, name string, p path) error {
	u, err := t.findUser(name)
	if err != nil {
		return err
	}
	if closed := user.ExplainClosed(u); closed != "" {
		return refusal(closed)
	}
	start, unprivileged := t.sudo[name]()
	if len(p.doors) == 0 {
		return unprivileged
	}
	unadmitted := needOne(p.doors, func(d door) error {
		v := visitor{user: u, wire: p.wire, door: d, logsIn: t.logsIn, sudo: start}
		return v.test(ctx)
	})
	return needAll(unadmitted, unprivileged)
}

func (t *tester) findUser(name string) (*passwd.User, error) {
	table, err := t.accounts()
	switch {
	case err != nil:
		return nil, err
	case table.User(name) == nil:
		return nil, refusal("the user does not exist")
	}
	return table.User(name), table.ShadowErr
}

// path is the simulated network and the sshd addresses that one client can reach.
type path struct {
	wire  *wire // no firewall here, so that rate limits do not block the test
	doors []door
}

func (p path) close() {
	if p.wire != nil {
		p.wire.close()
	}
}

// findPath finds the sshd addresses that a client can reach through the firewall. If the firewall test is inconclusive, it
// returns all of them with the error. The caller must close the path, even after an error.
func (t *tester) findPath(ctx context.Context, from string) (p path, _ error) {
	client, isFound := chooseClient(from, nil)
	if !isFound {
		return p, errors.New("the network has no address for a client")
	}
	d, err := t.daemon()
	if err != nil {
		return p, err
	}
	r, err := findRoute(ctx, client)
	if errors.Is(err, errNoRoute) && from == model.DefaultAccessFrom {
		return p, errors.New("the machine has no route to the internet, so from has to name the addresses of the admins")
	}
	if err != nil {
		return p, err
	}
	doors, err := r.listDoors(d.doors)
	if err != nil {
		return p, err
	}
	if p.wire, err = newWire(ctx, r, doors); err != nil {
		return p, err
	}
	if p.doors, err = t.passFirewall(ctx, r, doors); err != nil {
		return p, blameBan(ctx, client, err)
	}
	return p, t.passNextDoors(ctx, r, d.nextDoors)
}

// passNextDoors returns an error unless the client can reach sshd at the addresses it will use after a restart.
func (t *tester) passNextDoors(ctx context.Context, r route, next []door) error {
	if next == nil {
		return nil
	}
	doors, err := r.listDoors(next)
	if err == nil {
		_, err = t.passFirewall(ctx, r, doors)
	}
	if err != nil {
		return fmt.Errorf("after the next start of sshd: %w", err)
	}
	return nil
}
