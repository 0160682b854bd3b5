// Package sudo parses what sudo and doas allow, for packages user, guess and probe. Start at [Listing], the output of sudo
// --list, or [Rules], the configuration files.
package sudo

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// Grant is what a user needs to become root through sudo or doas.
type Grant int

// Values of Grant.
const (
	GrantUnknown Grant = iota // sudo is missing, or could not be queried
	GrantNone
	GrantWithPassword // the user's own password
	GrantWithoutPassword
)

// Listing is the output of sudo --list for one user.
type Listing string

const rulesBegin = " may run the following commands"

// ListCommand returns the argv that prints a Listing. If more names a command, sudo tests whether that command is allowed.
func ListCommand(user string, more ...string) []string {
	return append([]string{"sudo", "--non-interactive", "--list", "--other-user", user}, more...)
}

var (
	// otherPassword matches the Defaults options under which sudo does not prompt for the user's own password.
	otherPassword = model.Pattern(`[ ,](!authenticate|rootpw|targetpw|runaspw)\b`)
	allCommands   = model.Pattern(`[ ,]ALL(,|$)`)
)

// Grant returns what the user needs to become root. The last rule for ALL commands wins.
func (l Listing) Grant() Grant {
	defaults, rules, ok := strings.Cut(string(l), rulesBegin)
	switch {
	case strings.Contains(string(l), " is not allowed to run sudo"):
		return GrantNone
	case !ok:
		return GrantUnknown
	}
	isFree := strings.Contains(rules, "NOPASSWD:")
	for rule := range strings.SplitSeq(strings.Join(strings.Fields(rules), " "), " (") {
		if _, commands, _ := strings.Cut(rule, ")"); allCommands().MatchString(commands) {
			isFree = strings.Contains(commands, "NOPASSWD:")
		}
	}
	if isFree || otherPassword().MatchString(defaults) {
		return GrantWithoutPassword
	}
	return GrantWithPassword
}

var (
	// fullRule matches a sudo --list rule that allows all commands as root.
	fullRule = model.Pattern(`^\s*\((ALL|root)( : \w+)?\) (NOPASSWD: )?ALL$`)
	// forRoot matches the ">root" in a Defaults entry that applies to commands run as root.
	forRoot = model.Pattern(`^>(\S+, )*(root|ALL)[ ,]`)
)

// AllowsAll reports whether the last rule allows all commands as root, and whether it does so without a password.
func (l Listing) AllowsAll() (isAllowed, isFree bool) {
	text := strings.TrimSpace(string(l))
	last := text[strings.LastIndexByte(text, '\n')+1:]
	isAllowed = fullRule().MatchString(last)
	return isAllowed, isAllowed && strings.Contains(last, "NOPASSWD:")
}

// AsksForPassword reports whether sudo requires a password for a root shell, and whether it is root's password.
func (l Listing) AsksForPassword() (asks, asksForRoot bool) {
	defaults, rules, isListed := strings.Cut(string(l), rulesBegin)
	asks, asksForRoot = parseDefaults(defaults)
	return isListed && asks && Listing(rulesBegin+rules).Grant() == GrantWithPassword, asksForRoot
}

// parseDefaults reports whether the Defaults in a listing make sudo require a password for a root shell, and whether that
// is root's password. The last setting wins.
func parseDefaults(listing string) (asks, asksForRoot bool) {
	text, specific, _ := strings.Cut(listing, "Runas and Command-specific defaults")
	for entry := range strings.SplitSeq(specific, " Defaults") { // sudo may print several entries on one line
		if forRoot().MatchString(entry) {
			text += " " + entry
		}
	}
	isOn := map[string]bool{"authenticate": true}
	for word := range strings.FieldsSeq(text) {
		name, isOff := strings.CutPrefix(strings.TrimSuffix(word, ","), "!")
		isOn[name] = !isOff
	}
	return isOn["authenticate"], isOn["rootpw"] || isOn["targetpw"] || isOn["runaspw"]
}

// Unwrap joins the listing into one line, since sudo wraps long lines even within a phrase.
func (l Listing) Unwrap() Listing { return Listing(strings.Join(strings.Fields(string(l)), " ")) }

var freeShell = model.Pattern(`NOPASSWD:[^()]*[ /](ALL|su|sh|bash)\b`)

// MayGiveFreeShell reports whether any rule allows a shell without a password, ignoring later rules that may override it.
func (l Listing) MayGiveFreeShell() bool { return freeShell().MatchString(string(l)) }

var ruleForRoot = model.Pattern(rulesBegin + `.*\(([^():]*, )?(ALL|root|#0)\b`)

// HasRuleForRoot reports whether any rule may allow a command as root.
func (l Listing) HasRuleForRoot() bool { return ruleForRoot().MatchString(string(l.Unwrap())) }
