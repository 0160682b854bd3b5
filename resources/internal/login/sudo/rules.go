package sudo

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

// IsInstalled reports whether the machine has sudo or doas.
func IsInstalled() bool {
	return slices.ContainsFunc([]string{"/usr/bin/sudo", "/usr/bin/doas", "/usr/local/bin/sudo", "/run/wrappers/bin/sudo"}, func(program string) bool {
		_, err := os.Stat(program)
		return err == nil
	})
}

// Rules are the files of sudo and doas, without comments.
type Rules struct {
	sudoers    string
	sudo, doas []string    // their words
	isComplete func() bool // sudo has no other rules, and names users only as Classify expects
	lower      string      // sudoers in lower case, as sudo compares names
}

// ReadRules reads the usual files.
func ReadRules() *Rules {
	files, _ := filepath.Glob("/etc/sudoers.d/*") // the pattern is valid
	r := parseRules(readFiles(append([]string{"/etc/sudoers"}, files...)...), hasOtherSource)
	r.doas = splitRules(dropComments(readFiles("/etc/doas.conf")))
	return r
}

// otherNames matches another include than the usual one, a netgroup, a group by number or of a plugin, and an escaped name.
var otherNames = model.Pattern(`(?m)^\s*[#@]include|^[^#\n]*((^|[\s,=!"])\+\w|%[#:]|\\x)`)

func parseRules(text string, hasOtherSource func() bool) *Rules {
	sudoers := dropComments(text)
	return &Rules{
		sudoers: sudoers, sudo: splitRules(sudoers), lower: strings.ToLower(sudoers),
		isComplete: sync.OnceValue(func() bool {
			return !otherNames().MatchString(strings.ReplaceAll(text, "includedir /etc/sudoers.d\n", "\n")) && !hasOtherSource()
		}),
	}
}

var ldapSource = model.Pattern(`(?m)^sudoers:[^#\n]*\bldap\b`)

func hasOtherSource() bool {
	_, err := os.Stat("/etc/sssd/sssd.conf")
	return err == nil || ldapSource().MatchString(readFiles("/etc/nsswitch.conf"))
}

// Classify returns the same text only for users who have the same rules.
func (r *Rules) Classify(user string, uid uint32, groups []string) string {
	isMissing := func(name string) bool { return !strings.Contains(r.lower, strings.ToLower(name)) }
	if !r.isComplete() || !isMissing(user) || !isMissing(fmt.Sprint("#", uid)) {
		return user
	}
	return "%" + strings.Join(slices.DeleteFunc(slices.Clone(groups), isMissing), " %")
}

// NamesGroup reports whether a rule of sudo may name a group.
func (r *Rules) NamesGroup(group string) bool { return slices.Contains(r.sudo, "%"+group) }

// IsInDoas reports whether a rule of doas has one of the names of a user.
func (r *Rules) IsInDoas(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(r.doas, name) })
}

// SelectNamed returns those of the names of a user that a rule of sudo has. Users with the same result have the same rules.
func (r *Rules) SelectNamed(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !slices.Contains(r.sudo, name) && !slices.Contains(r.sudo, "!"+name)
	})
}

var nopass = model.Pattern(`(?m)^\s*permit\s[^#\n]*\bnopass\b`)

// FindGrantOfDoas returns the grant of the user who has started settle through doas.
func FindGrantOfDoas() Grant {
	if rules, _ := os.ReadFile("/etc/doas.conf"); nopass().Match(rules) { // without the file no rule has it
		return GrantWithoutPassword
	}
	return GrantWithPassword
}

// ruleComment matches a comment. #1000 is a uid.
var ruleComment = model.Pattern(`(?m)#([^\d\n].*)?$`)

func dropComments(text string) string { return ruleComment().ReplaceAllString(text, "") }

func readFiles(files ...string) string {
	var all []byte
	for _, file := range files {
		text, _ := os.ReadFile(file) // sudo cannot read it either
		all = append(append(all, text...), '\n')
	}
	return string(all)
}

func splitRules(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \t\n,=\"", r) })
}

// rootRule matches a rule in the output of sudo --list that gives root's shell. "su - postgres" does not.
var rootRule = model.Pattern(`\(([^():]*, )?(ALL|root|#0)\b[^()]*\)[^()]*[ /](ALL|su|sh|bash)( -l?| \*)?( root)?(,| \(|$)`)

// aliasOfRoot matches an alias of target users that includes root. sudo-rs does not expand it in its list.
var aliasOfRoot = model.Pattern(`(?m)^\s*Runas_Alias\s+(\w+)\s*=(?:.*[ ,])?(?:root|ALL)\b[^!\n]*$`)

// defaults matches a line of settings for all users, or for those that it lists.
var defaults = model.Pattern(`(?m)^\s*Defaults(?::\s*((?:[^\s,]+\s*,\s*)*[^\s,]+))?[ \t]+(.*)`)

// AsksForRoot reports whether sudo asks a user with some names for the password of root. The last setting counts.
func (r *Rules) AsksForRoot(names []string) bool {
	isOn := map[string]bool{}
	for _, line := range defaults().FindAllStringSubmatch(r.sudoers, -1) {
		users := splitRules(line[1])
		applies := line[1] == "" || slices.ContainsFunc(users, func(name string) bool { return slices.Contains(names, name) })
		mayApply := slices.ContainsFunc(users, func(name string) bool { return name == strings.ToUpper(name) }) // ALL, or an alias
		for _, word := range splitRules(line[2]) {
			flag, isOff := strings.CutPrefix(word, "!")
			if applies || mayApply && isOff {
				isOn[flag] = !isOff
			}
		}
	}
	return isOn["rootpw"] || isOn["targetpw"]
}

// GivesShell reports whether a listing has a rule that gives root's shell.
func (r *Rules) GivesShell(l Listing) bool {
	text := string(l.Unwrap())
	for _, alias := range aliasOfRoot().FindAllStringSubmatch(r.sudoers, -1) {
		text = regexp.MustCompile(`\b`+alias[1]+`\b`).ReplaceAllString(text, "root")
	}
	return rootRule().MatchString(text)
}
