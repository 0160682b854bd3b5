package probe

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"sync"

	"golang.org/x/crypto/ssh"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/login/sudo"
	"github.com/settle-cm/settle/resources/servers/passwd"
	"github.com/settle-cm/settle/resources/servers/user"
)

// Non-admin accounts are tested like admins, but are never logged in. The firewall is skipped, since it cannot distinguish
// users.

// othersTest tests whether non-admin accounts can become root over ssh.
type othersTest struct {
	*tester
	query  model.OpeningQuery
	config sshd.Config
	rules  *sudo.Rules
	rights sync.Map       // cached listRights calls, keyed by sudo.Rules.Classify
	paths  func() []tried // one per client address
	made   []tried
}

// tried is a path to sshd, or the error from setting it up.
type tried struct {
	path
	err error
}

func (t *tester) testOthers(ctx context.Context, q model.OpeningQuery) model.Openings {
	if !q.TriesAllLocal && len(q.Accounts)+len(q.Keys) == 0 {
		return nil
	}
	table, err := t.accounts()
	if err == nil {
		err = table.ShadowErr
	}
	if err != nil {
		return conclude(model.Opening{Account: "root"}, err)
	}
	o := &othersTest{tester: t, query: q, config: sshd.ReadOwn(), rules: sudo.ReadRules()}
	o.paths = sync.OnceValue(func() []tried { return o.makePaths(ctx) })
	defer o.close()
	users := slices.Clone(table.Users())
	for _, name := range q.Accounts {
		if u := table.User(name); u != nil && u.Remote {
			users = append(users, u)
		}
	}
	found := make([]model.Openings, len(users))
	var all sync.WaitGroup
	for i, u := range users {
		t.turns <- struct{}{}
		all.Go(func() {
			defer func() { <-t.turns }()
			found[i] = o.testAccount(ctx, u)
		})
	}
	all.Wait()
	return slices.Concat(found...)
}

// makePaths sets up a path to sshd from each admin address and from the internet. If none is routable, it uses 127.0.0.1.
func (o *othersTest) makePaths(ctx context.Context) []tried {
	for _, network := range slices.Concat(o.query.From, internet) {
		if p := o.makePath(ctx, network); !errors.Is(p.err, errNoRoute) {
			o.made = append(o.made, p)
		}
	}
	if o.made == nil {
		o.made = append(o.made, o.makePath(ctx, "127.0.0.1"))
	}
	return o.made
}

func (o *othersTest) makePath(ctx context.Context, network string) (p tried) {
	client, isFound := chooseClient(network, nil)
	if !isFound {
		return tried{err: errNoRoute}
	}
	r, err := findRouteOfStranger(ctx, client, o.query.From)
	if err != nil {
		return tried{err: err}
	}
	if p.doors, p.err = o.listPresentDoors(r); p.err == nil {
		p.wire, p.err = newWire(ctx, r, p.doors)
	}
	return p
}

func (o *othersTest) close() {
	for _, p := range o.made {
		p.close()
	}
}

// listQuestions returns the credentials to try on an account: "" for any key or password, and the fingerprints in the query
// that the account has.
func (o *othersTest) listQuestions(u *passwd.User) (keys []string) {
	q := &o.query
	if slices.Contains(q.Accounts, u.Name) || q.TriesAllLocal && !slices.Contains(q.Allowed, u.Name) {
		keys = append(keys, "")
	}
	if len(q.Keys) == 0 {
		return keys
	}
	own := listFingerprints(o.listKeyPlaces(o.config, u))
	for _, key := range q.Keys {
		if slices.Contains(own, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

func (o *othersTest) testAccount(ctx context.Context, u *passwd.User) (found model.Openings) {
	if user.ExplainClosed(u) != "" {
		return nil
	}
	for _, key := range o.listQuestions(u) {
		unprivileged := o.askSudo(ctx, u)
		if isRefusal(unprivileged) {
			return nil
		}
		opening := model.Opening{Account: u.Name, Key: key}
		unadmitted := needOne(o.paths(), func(p tried) error {
			if p.err != nil {
				return p.err
			}
			return needOne(p.doors, func(d door) error {
				v := visitor{user: u, wire: p.wire, door: d}
				return v.findWayIn(ctx, &opening)
			})
		})
		found = append(found, conclude(opening, needAll(unadmitted, unprivileged))...)
	}
	return found
}

// askSudo returns an error unless u can become root. Users who match the same sudo rules share one query.
func (o *othersTest) askSudo(ctx context.Context, u *passwd.User) error {
	if u.UID == 0 {
		return nil
	}
	root, err := o.findUser("root")
	if err != nil {
		return err
	}
	class := o.rules.Classify(u.Name, u.UID, o.listGroups(u))
	if u.Remote { // a directory user's groups are not all known locally
		class = u.Name
	}
	commands := append([]string{"/usr/bin/env"}, shells...) // env catches rules that allow everything except shells
	ask, _ := o.rights.LoadOrStore(class, sync.OnceValues(func() (sudo.Listing, error) { return listRights(ctx, u, root, commands) }))
	listing, err := ask.(func() (sudo.Listing, error))()
	if isRefusal(err) && listing.HasRuleForRoot() { // most programs can be made to start a shell
		err = errors.New("sudo lets it run some commands as root, which settle does not evaluate; if you trust them, list it under others")
	}
	if isRefusal(err) || u.Password == "" || listing.MayGiveFreeShell() { // PAM may accept an empty password
		return err
	}
	return needAll(judgePassword(listing, u, root), err)
}

// findWayIn returns nil if sshd accepts the user with o.Key, or with any method if o.Key is empty. It records the method in
// o.
func (v *visitor) findWayIn(ctx context.Context, o *model.Opening) error {
	if err := v.readSettings(ctx); err != nil {
		return errors.New(err.Error()) // not a refusal: the running sshd still has its old settings
	}
	unknown := v.judgeSession()
	if isRefusal(unknown) {
		return unknown
	}
	if unknown != nil {
		unknown = errors.New("the ForceCommand of sshd may give a shell")
	}
	keys, hasAuthority := readKeys(v.settings.Settings, v.user)
	if o.Key != "" {
		keys = slices.DeleteFunc(keys, func(key authorizedKey) bool { return ssh.FingerprintSHA256(key) != o.Key })
		return needAll(v.tryKeys(ctx, keys, o), unknown)
	}
	if err := v.offer(ctx, nil); err != nil {
		return err
	}
	ways := []func() error{
		func() error { return v.tryKeys(ctx, keys, o) },
		func() error { return v.judgeOtherProofs(hasAuthority, o) },
	}
	return needAll(needOne(ways, func(try func() error) error { return try() }), unknown)
}

const errStaysOut = refusal("sshd takes nothing that the user has")

func (v *visitor) tryKeys(ctx context.Context, keys []authorizedKey, o *model.Opening) error {
	if len(keys) == 0 || !v.settings.TakesKeys {
		return errStaysOut
	}
	if !v.beginsWithPlainKey() {
		return errors.New("sshd asks for something else than a plain key first")
	}
	return needOne(keys, func(key authorizedKey) error {
		err := v.offer(ctx, key)
		switch {
		case isRefusal(err) && key.hasSources:
			return errors.New("a key in " + key.file + " is limited to addresses that the test does not try (from=)")
		case err == nil && o.Key != "":
			o.Reason, o.Suggestion = "it is in "+key.file, "take it out of the resource of that file, or add: "+declareAbsent(key)
		case err == nil:
			o.Reason, o.Suggestion = "with the key "+key.describe()+" in "+key.file, adviseClosing(v.user)
		}
		return err
	})
}

// judgeOtherProofs evaluates the login methods that the test cannot try: passwords, certificates and AuthorizedKeysCommand.
func (v *visitor) judgeOtherProofs(hasAuthority bool, o *model.Opening) error {
	s := v.settings
	isEmpty := v.user.Password == "" && s.Get("permitemptypasswords") == "yes"
	switch {
	case s.TakesPasswords && v.user.Remote:
		return errors.New("the directory service may have a password")
	case s.TakesPasswords && (user.HasPassword(v.user) || isEmpty):
		o.Reason, o.Suggestion = "with a password", adviseClosing(v.user)
		return nil
	case !s.TakesKeys:
		return errStaysOut
	case hasAuthority || s.IsSet("trustedusercakeys"):
		return errors.New("a certificate may open the account")
	case s.IsSet("authorizedkeyscommand"):
		return errors.New("keys may come from a program (AuthorizedKeysCommand)")
	}
	return errStaysOut
}

func adviseClosing(u *passwd.User) string {
	if u.Name == "root" {
		return "give sshd PermitRootLogin no and reload it, as root_login: false of the role baseline does"
	}
	return fmt.Sprintf("give its user locked: true, as in: - user: [%s: {locked: true}]", strconv.Quote(u.Name))
}

// declareAbsent returns a manifest snippet that removes a key from its file.
func declareAbsent(key authorizedKey) string {
	body := base64.StdEncoding.EncodeToString(key.Marshal())
	if key.Type() == ssh.KeyAlgoRSA { // RSA keys are long, so match only the end of the modulus
		body = body[max(0, len(body)-40):]
	}
	return fmt.Sprintf("- line: [%s: {path: %s, match: '%s', ensure: absent, multiple: all}]",
		strconv.Quote(key.user+" without "+ssh.FingerprintSHA256(key)[:15]), strconv.Quote(key.file), regexp.QuoteMeta(body))
}
