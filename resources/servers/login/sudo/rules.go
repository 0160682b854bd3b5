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

// Rules contains the sudoers and doas.conf files, without comments.
type Rules struct {
	sudoers    string
	sudo, doas []string    // the files split into words
	isComplete func() bool // there are no other rule sources, and no user syntax that Classify misses
	lower      string      // sudoers in lower case, since sudo ignores case in names
}

// ReadRules reads /etc/sudoers, /etc/sudoers.d and /etc/doas.conf.
func ReadRules() *Rules {
	files, _ := filepath.Glob("/etc/sudoers.d/*") // the pattern is valid
	r := parseRules(readFiles(append([]string{"/etc/sudoers"}, files...)...), hasOtherSource)
	r.doas = splitRules(dropComments(readFiles("/etc/doas.conf")))
	return r
}

// otherNames matches sudoers syntax that Classify cannot handle: includes, netgroups, numeric or plugin groups, and escaped
// names.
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

// Classify returns a cache key for a user. Users with the same key have the same sudo rules.
func (r *Rules) Classify(user string, uid uint32, groups []string) string {
	isMissing := func(name string) bool { return !strings.Contains(r.lower, strings.ToLower(name)) }
	if !r.isComplete() || !isMissing(user) || !isMissing(fmt.Sprint("#", uid)) {
		return user
	}
	return "%" + strings.Join(slices.DeleteFunc(slices.Clone(groups), isMissing), " %")
}

// NamesGroup reports whether sudoers mentions the group.
func (r *Rules) NamesGroup(group string) bool { return slices.Contains(r.sudo, "%"+group) }

// IsInDoas reports whether doas.conf mentions any of names (a user's name, uid and groups).
func (r *Rules) IsInDoas(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(r.doas, name) })
}

// SelectNamed filters names (a user's name, uid and groups) to the ones that sudoers mentions. Users with the same result
// have the same rules.
func (r *Rules) SelectNamed(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !slices.Contains(r.sudo, name) && !slices.Contains(r.sudo, "!"+name)
	})
}

var nopass = model.Pattern(`(?m)^\s*permit\s[^#\n]*\bnopass\b`)

// FindGrantOfDoas returns whether doas needs a password. Any nopass rule is assumed to cover the user who runs settle.
func FindGrantOfDoas() Grant {
	if rules, _ := os.ReadFile("/etc/doas.conf"); nopass().Match(rules) { // a missing file has no nopass rule
		return GrantWithoutPassword
	}
	return GrantWithPassword
}

// ruleComment matches a sudoers comment, but not a uid such as #1000.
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

// rootRule matches a sudo --list rule that gives a root shell, but not "su - postgres".
var rootRule = model.Pattern(`\(([^():]*, )?(ALL|root|#0)\b[^()]*\)[^()]*[ /](ALL|su|sh|bash)( -l?| \*)?( root)?(,| \(|$)`)

// aliasOfRoot matches a Runas_Alias that includes root. sudo-rs does not expand aliases in --list.
var aliasOfRoot = model.Pattern(`(?m)^\s*Runas_Alias\s+(\w+)\s*=(?:.*[ ,])?(?:root|ALL)\b[^!\n]*$`)

// defaults matches a Defaults line, either global or for listed users.
var defaults = model.Pattern(`(?m)^\s*Defaults(?::\s*((?:[^\s,]+\s*,\s*)*[^\s,]+))?[ \t]+(.*)`)

// AsksForRoot reports whether sudo prompts for root's password. names has the user's name, uid and groups. The last setting
// wins.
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

// GivesShell reports whether any rule in a listing gives a root shell.
func (r *Rules) GivesShell(l Listing) bool {
	text := string(l.Unwrap())
	for _, alias := range aliasOfRoot().FindAllStringSubmatch(r.sudoers, -1) {
		text = regexp.MustCompile(`\b`+alias[1]+`\b`).ReplaceAllString(text, "root")
	}
	return rootRule().MatchString(text)
}
