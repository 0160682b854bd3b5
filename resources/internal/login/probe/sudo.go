package probe

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/login/sudo"
	"github.com/settle-cm/settle/resources/internal/passwd"
	"github.com/settle-cm/settle/resources/internal/user"
)

const pamDir = "/etc/pam.d/"

// shells are the commands of which one makes a user root.
var shells = []string{"/bin/sh", "/bin/bash", "/bin/su", "/bin/su -"}

// askSudo returns an error unless sudo gives a user a shell. It runs no command. isFree says that sudo runs
// each command without a password.
func (t *tester) askSudo(ctx context.Context, name string) (isFree bool, _ error) {
	u, err := t.findUser(name)
	if err != nil || u.UID == 0 {
		return false, err
	}
	root, err := t.findUser("root")
	if err != nil {
		return false, err
	}
	listing, err := listSudo(ctx, u, root)
	isFull, isFree := listing.AllowsAll()
	if err == nil && !isFull {
		err = needOne(shells, func(shell string) error {
			_, err := listSudo(ctx, u, root, strings.Fields(shell)...)
			return err
		})
	}
	switch {
	case err != nil && exists("/etc/doas.conf"):
		return false, errors.New("the test cannot ask doas")
	case err != nil:
		return false, err
	}
	return isFree, judgePassword(listing, u, root)
}

// judgePassword refuses rules that ask for a password which does not exist.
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

// listSudo asks for the rules of a user, or whether they allow a command.
func listSudo(ctx context.Context, u, root *passwd.User, command ...string) (sudo.Listing, error) {
	if !isInstalled("sudo") {
		return "", refusal("sudo is not installed")
	}
	ask := run
	if user.IsExpired(root) && exists(pamDir) { // PAM would refuse root as the caller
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
	return "", refusal("sudo gives the user no shell" + inBrackets(firstLine(sudoChatter().ReplaceAllString(failed.said, ""))))
}

// runWithoutPAM runs sudo in a mount namespace in which PAM takes each account.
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

// sudoChatter matches the lines that name no cause. sudo-rs blames root for the refusal of another user.
var sudoChatter = model.Pattern(`(?m)^.*(unable to resolve host|is not allowed to|may not run sudo).*$`)

func inBrackets(detail string) string {
	if detail == "" {
		return ""
	}
	return " (" + detail + ")"
}

var otherProof = model.Pattern(`(?m)^-?auth\s[^#\n]*pam_(ssh_agent|rssh|ussh|u2f|yubico|krb5|ldap|radius|tacplus|duo|google|oath)`)

// hasOtherProof reports whether PAM may let sudo take something else than the local password.
func hasOtherProof() bool {
	return slices.ContainsFunc([]string{"sudo", "common-auth", "system-auth"}, func(name string) bool {
		text, _ := os.ReadFile(pamDir + name) // each system has only some of these
		return otherProof().Match(text)
	})
}
