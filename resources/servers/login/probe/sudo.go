package probe

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/login/sudo"
	"github.com/settle-cm/settle/resources/servers/passwd"
	"github.com/settle-cm/settle/resources/servers/user"
)

const pamDir = "/etc/pam.d/"

// shells lists the commands that give a root shell if sudo allows any of them.
var shells = []string{"/bin/sh", "/bin/bash", "/bin/su", "/bin/su -"}

// sudoStart is how a test login runs sudo.
type sudoStart int

const (
	withoutSudo  sudoStart = iota // the user is root, gets no shell from sudo, or may need a second factor
	withFreeSudo                  // sudo needs no password
	untilPrompt                   // sudo may prompt for a password; the test stops there
)

// askSudo returns an error unless sudo gives the user a root shell. It only runs sudo --list.
func (t *tester) askSudo(ctx context.Context, name string) (sudoStart, error) {
	u, err := t.findUser(name)
	if err != nil || u.UID == 0 {
		return withoutSudo, err
	}
	root, err := t.findUser("root")
	if err != nil {
		return withoutSudo, err
	}
	listing, err := listRights(ctx, u, root, shells)
	if err == nil {
		err = judgePassword(listing, u, root)
	}
	switch _, isFree := listing.AllowsAll(); {
	case err != nil:
		return withoutSudo, err
	case isFree:
		return withFreeSudo, nil
	case hasOtherProof(): // a second factor might ring the admin's phone
		return withoutSudo, nil
	}
	return untilPrompt, nil
}

// listRights returns a user's sudo rules, with an error if they allow none of commands.
func listRights(ctx context.Context, u, root *passwd.User, commands []string) (sudo.Listing, error) {
	listing, err := listSudo(ctx, u, root)
	if isFull, _ := listing.AllowsAll(); err == nil && !isFull {
		err = needOne(commands, func(shell string) error {
			_, err := listSudo(ctx, u, root, strings.Fields(shell)...)
			return err
		})
	}
	if err != nil && exists("/etc/doas.conf") {
		return "", errors.New("the test cannot ask doas")
	}
	return listing, err
}

// judgePassword returns a refusal if sudo requires a password that is not set.
func judgePassword(listing sudo.Listing, u, root *passwd.User) error {
	switch asks, asksForRoot := listing.AsksForPassword(); {
	case !asks:
		return nil
	case asksForRoot && !canAnswer(root):
		return refusal("sudo asks for the password of root, which has none")
	case !asksForRoot && !canAnswer(u):
		return refusal("sudo asks for a password, and the account has none")
	}
	return nil
}

func canAnswer(u *passwd.User) bool { return u.Remote || user.HasPassword(u) || hasOtherProof() }

// listSudo runs sudo --list, to list a user's rules or to test whether they allow command.
func listSudo(ctx context.Context, u, root *passwd.User, command ...string) (sudo.Listing, error) {
	if !isInstalled("sudo") {
		return "", refusal("sudo is not installed")
	}
	ask := run
	if user.IsExpired(root) && exists(pamDir) { // PAM would reject the expired root account that runs sudo
		ask = runWithoutPAM
	}
	out, err := ask(ctx, "", sudo.ListCommand(u.Name, command...)...)
	failed, hasFailed := errors.AsType[failure](err)
	switch {
	case !hasFailed:
		return sudo.Listing(out), err
	case strings.Contains(failed.said, "must have a tty"):
		return "", errors.New("sudo does not answer without a terminal (requiretty)")
	}
	return "", refusal("sudo gives the user no shell" +
		inBrackets(model.FirstLine(sudoChatter().ReplaceAllString(failed.said, ""))))
}

// runWithoutPAM runs sudo in a mount namespace whose PAM configuration permits every account.
func runWithoutPAM(ctx context.Context, input string, argv ...string) (out string, _ error) {
	const permit = "account required pam_permit.so\n"
	mounts, err := newMountsWith(pamDir, map[string]string{"sudo": permit, "other": permit})
	if err != nil {
		return "", err
	}
	defer mounts.close()
	err = mounts.do(func() (err error) {
		out, err = run(ctx, input, argv...)
		return err
	})
	return out, err
}

// sudoChatter matches sudo messages that do not explain a refusal. In sudo-rs they also wrongly name root as the refused
// user.
var sudoChatter = model.Pattern(`(?m)^.*(unable to resolve host|is not allowed to|may not run sudo).*$`)

func inBrackets(detail string) string {
	if detail == "" {
		return ""
	}
	return " (" + detail + ")"
}

var otherProof = model.Pattern(`(?m)^-?auth\s[^#\n]*pam_(ssh_agent|rssh|ussh|u2f|yubico|krb5|ldap|radius|tacplus|duo|google|oath)`)

// hasOtherProof reports whether PAM may authenticate sudo by something other than the local password.
func hasOtherProof() bool {
	return slices.ContainsFunc([]string{"sudo", "common-auth", "system-auth"}, func(name string) bool {
		text, _ := os.ReadFile(pamDir + name) // each system has only some of these
		return otherProof().Match(text)
	})
}
