package sshd

import (
	"cmp"
	"slices"
	"strings"
)

// Login is how sshd lets one user in. Where a Match block leaves that open, it is assumed to.
type Login struct {
	Settings
	TakesKeys, TakesPasswords bool
	HasOtherKeys              bool // of an authority or a program
	NeedsPassword             bool // beside a key
	SkipsPAM                  bool // sshd then refuses an account whose password is locked, also with a key
}

// JudgeLogin returns what the settings mean for the user with a uid.
func (s Settings) JudgeLogin(uid uint32) Login {
	l := Login{Settings: s}
	switch {
	case uid == 0 && l.RefusesRoot():
		l.Excludes = "PermitRootLogin"
	case strings.Contains(l.value("forcecommand"), "sftp"):
		l.Excludes = "ForceCommand"
	case !slices.Contains([]string{"", "none"}, l.value("chrootdirectory")):
		l.Excludes = "ChrootDirectory"
	}
	l.SkipsPAM = l.is("usepam", "no", "no")
	asksPAM := !l.SkipsPAM && !l.is("kbdinteractiveauthentication", "", "no") && !l.is("challengeresponseauthentication", "", "no")
	hasMethod := asksPAM || !l.is("passwordauthentication", "", "no")
	rootNeedsKey := uid == 0 && l.is("permitrootlogin", "prohibit-password", "prohibit-password", "without-password")
	l.TakesPasswords = hasMethod && !l.needs("publickey") && !rootNeedsKey
	l.TakesKeys, l.HasOtherKeys = !l.is("pubkeyauthentication", "", "no"), l.Varies || !l.is("trustedusercakeys", "none", "none")
	l.NeedsPassword = l.needs("password")
	return l
}

// RefusesRoot reports whether root gets no shell.
func (s Settings) RefusesRoot() bool {
	return s.is("permitrootlogin", "", "no", "forced-commands-only")
}

// value returns a setting in lower case, and "" when it is not set or depends on the client.
func (s Settings) value(key string) string {
	if s.unknown[key] {
		return ""
	}
	return strings.ToLower(s.Get(key))
}

// is reports whether a setting has one of the values for every client.
func (s Settings) is(key, byDefault string, values ...string) bool {
	return !s.unknown[key] && slices.Contains(values, cmp.Or(s.value(key), byDefault))
}

// needs reports whether each list of AuthenticationMethods has a method.
func (s Settings) needs(method string) bool {
	lists := strings.Fields(s.value("authenticationmethods"))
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
	return strings.ContainsAny(list[:1], "+^") || slices.ContainsFunc(signatures, func(s string) bool { return MatchesAny(strings.Split(removed, ","), s) != removes })
}
