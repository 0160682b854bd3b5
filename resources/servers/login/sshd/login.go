package sshd

import (
	"cmp"
	"slices"
	"strings"
)

// Login describes how one user can authenticate. If a Match block makes a method uncertain, it is assumed to be allowed.
type Login struct {
	Settings
	TakesKeys, TakesPasswords bool
	HasOtherKeys              bool // via a certificate authority or AuthorizedKeysCommand
	NeedsPassword             bool // AuthenticationMethods requires a password, even with a key
	SkipsPAM                  bool // UsePAM no: an account with a locked password is refused even with a key
}

// JudgeLogin derives the allowed login methods for the user with the given uid.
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

// RefusesRoot reports whether PermitRootLogin denies root a shell.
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

// needs reports whether every alternative in AuthenticationMethods includes method.
func (s Settings) needs(method string) bool {
	lists := strings.Fields(s.value("authenticationmethods"))
	return len(lists) > 0 && !slices.ContainsFunc(lists, func(list string) bool { return !strings.Contains(list, method) })
}

// TakesType reports whether PubkeyAcceptedAlgorithms allows keys of the given type.
func (l *Login) TakesType(keyType string) bool {
	list := cmp.Or(l.value("pubkeyacceptedalgorithms"), l.value("pubkeyacceptedkeytypes"), "*")
	signatures := []string{keyType}
	if keyType == "ssh-rsa" {
		signatures = append(signatures, "rsa-sha2-256", "rsa-sha2-512")
	}
	removed, removes := strings.CutPrefix(list, "-")
	return strings.ContainsAny(list[:1], "+^") || slices.ContainsFunc(signatures, func(s string) bool { return MatchesAny(strings.Split(removed, ","), s) != removes })
}
