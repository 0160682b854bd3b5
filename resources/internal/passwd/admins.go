package passwd

import (
	"cmp"
	"context"
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Access is the rules of sshd and sudo at one moment.
type Access struct {
	*Table
	Refusal error // why sshd would not start

	db         *Database
	settings   []sshdSetting
	client     string // see findClient
	sudoers    string
	sudo, doas []string          // the words of their rules
	listings   map[string]string // of sudo --list, by the words that name a user
}

// ReadAccess returns nil where the local files do not tell who the admins are: without root, without sshd, or with a directory service.
func (db *Database) ReadAccess(ctx context.Context) *Access {
	if !db.env.Root || hasDirectoryService() {
		return nil
	}
	const config = "/etc/ssh/sshd_config"
	refusal := CheckSSHD(ctx, db.env)
	_, err := os.Stat(config)
	if err != nil && refusal == nil { // there is no sshd, or it has its files elsewhere
		return nil
	}
	db.forget()
	t, err := db.Read(ctx, model.Ask{}, Names{})
	if err != nil || t.ShadowErr != nil {
		return nil
	}
	sudoers, settings := readSudoers(), readSSHD(config, "/etc/ssh")
	return &Access{
		Table: t, Refusal: cmp.Or(refusal, checkListenAddresses(settings)), db: db, settings: settings, sudoers: sudoers, client: findClient(),
		sudo: splitRules(sudoers), doas: splitRules(readRules("/etc/doas.conf")), listings: map[string]string{},
	}
}

// CheckSSHD returns why sshd refuses its configuration. Its directory in /run may be missing while it is stopped, which it checks last.
func CheckSSHD(ctx context.Context, env *kit.Env) error {
	test := env.System([]string{"/usr/sbin/sshd", "-t"})
	test.Timeout = queryLimit
	exit, _ := env.Run(ctx, test) // without an answer, nothing is known to be wrong
	if exit.Code <= 0 || exit.Output == "" || strings.Contains(exit.Output, "privilege separation directory") {
		return nil
	}
	return errors.New("sshd refuses its configuration: " + strings.Join(strings.Fields(exit.Output), " "))
}

// directorySource matches a source of users other than files. RHEL names sss also where it is not set up.
var directorySource = model.Pattern(`(?m)^passwd:[^#\n]*\b(ldap|winbind|nis|oslogin|aad|authd|himmelblau|kanidm)\b`)

func hasDirectoryService() bool {
	sources, _ := os.ReadFile("/etc/nsswitch.conf") // files are the default
	_, err := os.Stat("/etc/sssd/sssd.conf")
	return err == nil || directorySource().Match(sources)
}

// Login is how sshd lets one user in. Where a Match block leaves that open, it is assumed to.
type Login struct {
	SSHD
	TakesKeys, TakesPasswords bool
	HasOtherKeys              bool // of an authority or a program
	NeedsPassword             bool // beside a key
	SkipsPAM                  bool // sshd then refuses an account whose password is locked, also with a key
}

// JudgeLogin returns the settings of sshd for a user.
func (a *Access) JudgeLogin(u *User, groups []string) Login {
	const root = "permitrootlogin"
	l := Login{SSHD: judgeSSHD(a.settings, u.Name, groups)}
	switch {
	case u.UID == 0 && l.refusesRoot():
		l.Excludes = "PermitRootLogin"
	case strings.Contains(l.value("forcecommand"), "sftp"):
		l.Excludes = "ForceCommand"
	case !slices.Contains([]string{"", "none"}, l.value("chrootdirectory")):
		l.Excludes = "ChrootDirectory"
	}
	l.SkipsPAM = l.is("usepam", "no", "no")
	asksPAM := !l.SkipsPAM && !l.is("kbdinteractiveauthentication", "", "no") && !l.is("challengeresponseauthentication", "", "no")
	l.TakesPasswords = (asksPAM || !l.is("passwordauthentication", "", "no")) && !l.needs("publickey") &&
		(u.UID != 0 || !l.is(root, "prohibit-password", "prohibit-password", "without-password"))
	l.TakesKeys, l.HasOtherKeys = !l.is("pubkeyauthentication", "", "no"), l.Varies || !l.is("trustedusercakeys", "none", "none")
	l.NeedsPassword = l.needs("password")
	return l
}

func (l *Login) refusesRoot() bool { return l.is("permitrootlogin", "", "no", "forced-commands-only") }

// value returns a setting in lower case, and "" when it is not set or depends on the client.
func (l *Login) value(key string) string {
	if l.unknown[key] {
		return ""
	}
	return strings.ToLower(strings.Join(l.values[key], " "))
}

// is reports whether a setting has one of the values for every client.
func (l *Login) is(key, byDefault string, values ...string) bool {
	return !l.unknown[key] && slices.Contains(values, cmp.Or(l.value(key), byDefault))
}

func (l *Login) needs(method string) bool {
	return NeedsMethod(strings.Fields(l.value("authenticationmethods")), method)
}

// NeedsMethod reports whether each list of AuthenticationMethods has a method.
func NeedsMethod(lists []string, method string) bool {
	return len(lists) > 0 && !slices.ContainsFunc(lists, func(list string) bool { return !strings.Contains(list, method) })
}

// TakesType reports whether PubkeyAcceptedAlgorithms has a signature for a type of key.
func (l *Login) TakesType(keyType string) bool {
	list := cmp.Or(l.value("pubkeyacceptedalgorithms"), l.value("pubkeyacceptedkeytypes"), "*")
	signatures := []string{keyType}
	if keyType == "ssh-rsa" {
		signatures = append(signatures, "rsa-sha2-256", "rsa-sha2-512")
	}
	removed, removes := strings.CutPrefix(list, "-")
	return strings.ContainsAny(list[:1], "+^") || slices.ContainsFunc(signatures, func(s string) bool { return matchesAny(strings.Split(removed, ","), s) != removes })
}

// rootRule matches a rule in the output of sudo --list that gives root's shell. "su - postgres" does not.
var rootRule = model.Pattern(`\(([^():]*, )?(ALL|root|#0)\b[^()]*\)[^()]*[ /](ALL|su|sh|bash)( -l?| \*)?( root)?(,| \(|$)`)

// aliasOfRoot matches an alias of target users that includes root. sudo-rs does not expand it in its list.
var aliasOfRoot = model.Pattern(`(?m)^\s*Runas_Alias\s+(\w+)\s*=(?:.*[ ,])?(?:root|ALL)\b[^!\n]*$`)

// defaults matches a line of settings for all users, or for those that it lists.
var defaults = model.Pattern(`(?m)^\s*Defaults(?::\s*((?:[^\s,]+\s*,\s*)*[^\s,]+))?[ \t]+(.*)`)

// asksForRoot reports whether sudo asks a user with some names for the password of root. The last setting counts.
func (a *Access) asksForRoot(names []string) bool {
	isOn := map[string]bool{}
	for _, line := range defaults().FindAllStringSubmatch(a.sudoers, -1) {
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

// JudgeSudo returns why a user cannot become root through sudo or doas. It asks sudo once for all users that the rules name alike.
func (a *Access) JudgeSudo(ctx context.Context, u *User, groups []string, hasPassword func(*User) bool) error {
	names := []string{u.Name, "#" + FormatID(u.UID)}
	for _, group := range groups {
		names = append(names, "%"+group, ":"+group)
	}
	if slices.ContainsFunc(names, func(name string) bool { return slices.Contains(a.doas, name) }) {
		return nil
	}
	key := strings.Join(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !slices.Contains(a.sudo, name) && !slices.Contains(a.sudo, "!"+name) }), " ")
	listing, isKnown := a.listings[key]
	if !isKnown && HasSudo() {
		exit, _ := a.db.listSudo(ctx, u.Name) // a sudo that fails makes no one root
		listing = strings.Join(strings.Fields(string(exit.Reply)), " ")
		for _, alias := range aliasOfRoot().FindAllStringSubmatch(a.sudoers, -1) {
			listing = regexp.MustCompile(`\b`+alias[1]+`\b`).ReplaceAllString(listing, "root")
		}
		a.listings[key] = listing
	}
	switch {
	case !rootRule().MatchString(listing):
		return errors.New("sudo does not let " + u.Name + " become root")
	case a.asksForRoot(names):
		root := a.User("root")
		if root != nil && !hasPassword(root) && !strings.Contains(listing, "NOPASSWD:") {
			return errors.New("sudo asks " + u.Name + " for the password of root, which has none that works")
		}
	case !hasPassword(u) && ParseGrant(listing) == GrantWithPassword:
		return errors.New("sudo asks " + u.Name + " for a password, and the account has none that works")
	}
	return nil
}
