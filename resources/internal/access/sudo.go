package access

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/passwd"
	"github.com/settle-cm/settle/resources/internal/user"
)

// shells are the commands of which one makes a user root.
var shells = []string{"/bin/sh", "/bin/bash", "/bin/su", "/bin/su -"}

// askSudo returns an error unless sudo gives a user a shell. It runs no command. The grant is known only
// where the test needs it.
func (t *tester) askSudo(ctx context.Context, name string) (passwd.Grant, error) {
	u, err := t.findUser(name)
	if err != nil || u.UID == 0 {
		return passwd.GrantUnknown, err
	}
	err = needOne(shells, func(shell string) error {
		_, err := listSudo(ctx, name, strings.Fields(shell)...)
		return err
	})
	if err != nil && exists("/etc/doas.conf") {
		return passwd.GrantUnknown, errors.New("the test cannot ask doas")
	}
	canAnswer := u.Remote || user.HasPassword(u) || hasOtherProof()
	if err != nil || canAnswer && !t.logsIn {
		return passwd.GrantUnknown, err
	}
	listing, err := listSudo(ctx, name)
	grant := passwd.ParseGrant(listing)
	if grant == passwd.GrantWithPassword && !canAnswer {
		return grant, refusal("sudo asks for a password, and the account has none")
	}
	if !freeRule().MatchString(lastLine(listing)) { // sudo may ask for the password of root, or allow only su
		return passwd.GrantUnknown, err
	}
	return grant, err
}

var freeRule = model.Pattern(`\((ALL|root)\b.*NOPASSWD: ALL$`)

// listSudo asks for the rules of a user, or whether they allow a command.
func listSudo(ctx context.Context, name string, command ...string) (string, error) {
	if !isInstalled("sudo") {
		return "", refusal("sudo is not installed")
	}
	out, err := run(ctx, "", append([]string{"sudo", "--non-interactive", "--list", "--other-user", name}, command...)...)
	failed, hasFailed := errors.AsType[failure](err)
	switch {
	case !hasFailed:
		return out, err
	case strings.Contains(failed.said, "must have a tty"):
		return "", errors.New("sudo does not answer without a terminal (requiretty)")
	}
	return "", refusal("sudo gives the user no shell" + inBrackets(firstLine(sudoChatter().ReplaceAllString(failed.said, ""))))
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
		text, _ := os.ReadFile("/etc/pam.d/" + name) // each system has only some of these
		return otherProof().Match(text)
	})
}
