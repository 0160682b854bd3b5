package passwd

import (
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Grant is what a user needs to become root through sudo or doas.
type Grant int

// The grants.
const (
	GrantUnknown Grant = iota // sudo is missing, or may not be asked
	GrantNone
	GrantWithPassword // the user's own
	GrantWithoutPassword
)

// HasSudo reports whether the machine has sudo or doas.
func HasSudo() bool {
	return slices.ContainsFunc([]string{"/usr/bin/sudo", "/usr/bin/doas", "/usr/local/bin/sudo", "/run/wrappers/bin/sudo"}, func(program string) bool {
		_, err := os.Stat(program)
		return err == nil
	})
}

// FindGrant asks sudo about a user, because only sudo knows all sources of its rules.
func (c *Change) FindGrant(user string) Grant {
	if user == os.Getenv("DOAS_USER") {
		if rules, _ := os.ReadFile("/etc/doas.conf"); nopass().Match(rules) { // without the file no rule has it
			return GrantWithoutPassword
		}
		return GrantWithPassword
	}
	if c.IsBlind() {
		return GrantUnknown
	}
	return ParseGrant(c.list(user))
}

var (
	nopass = model.Pattern(`(?m)^\s*permit\s[^#\n]*\bnopass\b`)
	// otherPassword matches the defaults with which sudo does not ask for the user's password.
	otherPassword = model.Pattern(`[ ,](!authenticate|rootpw|targetpw|runaspw)\b`)
	allCommands   = model.Pattern(`[ ,]ALL(,|$)`)
)

// ParseGrant reads the output of sudo --list. The last rule for all commands decides.
func ParseGrant(output string) Grant {
	defaults, rules, ok := strings.Cut(output, " may run the following commands")
	switch {
	case strings.Contains(output, " is not allowed to run sudo"):
		return GrantNone
	case !ok:
		return GrantUnknown
	}
	isFree := strings.Contains(rules, "NOPASSWD:")
	for _, rule := range strings.Split(strings.Join(strings.Fields(rules), " "), " (") {
		if _, commands, _ := strings.Cut(rule, ")"); allCommands().MatchString(commands) {
			isFree = strings.Contains(commands, "NOPASSWD:")
		}
	}
	if isFree || otherPassword().MatchString(defaults) {
		return GrantWithoutPassword
	}
	return GrantWithPassword
}

// IsRootOverSSH reports whether root has logged in over ssh to run settle.
func IsRootOverSSH() bool {
	return Caller() == "" && os.Geteuid() == 0 && (os.Getenv("SSH_CONNECTION") != "" || os.Getenv("SSH_CLIENT") != "")
}
