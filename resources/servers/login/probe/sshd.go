package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/passwd"
	"github.com/settle-cm/settle/resources/servers/user"
)

func readSettings(ctx context.Context, options []string) (none sshd.Settings, _ error) {
	out, err := run(ctx, "", append([]string{"sshd", "-T"}, options...)...)
	if failed, ok := errors.AsType[failure](err); ok && failed.said != "" {
		return none, refusal("sshd refuses its configuration: " + model.FirstLine(failed.said))
	}
	if err == nil && out == "" {
		return none, errors.New("sshd -T prints nothing, as when SELinux confines it")
	}
	return sshd.Parse(out), err
}

// visitor tests one user's login at one sshd address.
type visitor struct {
	user     *passwd.User
	wire     *wire
	door     door
	logsIn   bool
	sudo     sudoStart
	settings sshd.Login
}

// readSettings runs sshd -T for this user and connection.
func (v *visitor) readSettings(ctx context.Context) error {
	connection := fmt.Sprintf("user=%s,addr=%s,host=%[2]s,laddr=%s,lport=%d", v.user.Name, v.wire.client, v.door.at.Addr(), v.door.at.Port())
	settings, err := readSettings(ctx, append([]string{"-C", connection}, v.door.options...))
	v.settings = settings.JudgeLogin(v.user.UID)
	return err
}

// test returns nil if sshd admits the admin.
func (v *visitor) test(ctx context.Context) error {
	if err := v.readSettings(ctx); err != nil {
		return err
	}
	answer := needAll(v.offerKeys(ctx), v.judgeSession())
	if !v.logsIn || isRefusal(answer) {
		return answer
	}
	return needAll(answer, v.logIn(ctx))
}

// offerKeys offers each of the user's keys on a separate connection, to avoid hitting MaxAuthTries.
func (v *visitor) offerKeys(ctx context.Context) error {
	keys, hasAuthority := readKeys(v.settings.Settings, v.user)
	if len(keys) > 0 && v.beginsWithPlainKey() {
		return needOne(keys, func(key authorizedKey) error { return v.offer(ctx, key) })
	}
	if err := v.offer(ctx, nil); err != nil {
		return err
	}
	switch {
	case v.mayUsePassword():
		return errors.New("the user has no key that sshd takes, and the test tries no password")
	case !v.settings.TakesKeys:
		return refusal("sshd takes no keys (PubkeyAuthentication)")
	case len(keys) > 0 && strings.Contains(v.settings.Get("authenticationmethods"), ",publickey"):
		return errors.New("sshd asks for another factor before the key (AuthenticationMethods)")
	case hasAuthority || v.settings.IsSet("trustedusercakeys"):
		return errors.New("the user has no key that sshd takes, and the test tries no certificate")
	case v.settings.IsSet("authorizedkeyscommand"):
		return errors.New("the keys of the user come from a program (AuthorizedKeysCommand)")
	case len(keys) > 0:
		return refusal("sshd takes no plain key (AuthenticationMethods, PubkeyAcceptedAlgorithms)")
	}
	return refusal("the user has no key for a shell in " + v.settings.Get("authorizedkeysfile"))
}

// beginsWithPlainKey reports whether sshd accepts a public key (not a certificate) as the first authentication method.
func (v *visitor) beginsWithPlainKey() bool {
	beginsWithKey := func(list string) bool { return list == "any" || strings.HasPrefix(list, "publickey") }
	isPlain := func(algorithm string) bool { return !strings.Contains(algorithm, "-cert-") }
	if !v.settings.TakesKeys {
		return false
	}
	return slices.ContainsFunc(v.settings.ListWords("authenticationmethods"), beginsWithKey) && slices.ContainsFunc(v.listAlgorithms(), isPlain)
}

// listAlgorithms returns the signature algorithms that sshd accepts.
func (v *visitor) listAlgorithms() []string {
	return strings.Split(cmp.Or(v.settings.Get("pubkeyacceptedalgorithms"), v.settings.Get("pubkeyacceptedkeytypes")), ",")
}

func (v *visitor) mayHavePassword() bool { return v.user.Remote || user.HasPassword(v.user) }

func (v *visitor) mayUsePassword() bool {
	isRefused := v.user.UID == 0 && v.settings.RefusesRoot()
	return v.mayHavePassword() && v.settings.TakesPasswords && !isRefused
}

// judgeSession checks the settings that sshd applies only after verifying a signature, which offering a key does not reach.
func (v *visitor) judgeSession() error {
	switch s := v.settings; {
	case v.user.UID == 0 && s.RefusesRoot():
		return refusal("sshd refuses root (PermitRootLogin)")
	case v.user.UID != 0 && exists("/etc/nologin"):
		return refusal("/etc/nologin exists")
	case s.NeedsPassword && !v.mayHavePassword():
		return refusal("sshd also asks for a password, and the account has none (AuthenticationMethods)")
	case s.Get("maxsessions") == "0":
		return refusal("sshd gives no shell (MaxSessions)")
	case s.IsSet("chrootdirectory"):
		return refusal("sshd confines the user (ChrootDirectory)")
	case noShell().MatchString(s.Get("forcecommand")):
		return refusal("sshd gives no shell (ForceCommand)")
	case s.IsSet("forcecommand") && !v.logsIn:
		return errors.New("only login: true tells whether the ForceCommand of sshd gives a shell")
	}
	return nil
}

var noShell = model.Pattern(`^\S*\b(sftp|nologin|false|true|echo)\b`)
