// Package credentials detects secrets in files by heuristics, preferring false positives to misses. It cannot find every
// secret. Package survey uses it for `settle capture`. Start at [Finder].
package credentials

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/settle-cm/settle/model"
)

const (
	keyword = `(?:pass(?:wor[dt]|wd|phrase)?|pwd?|secret|token|psk|salt|credentials?|community6?|masterauth|key)`
	quoted  = `(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"',;<>]+))`
)

var (
	secretName = model.Pattern(`(?i)passw|secret|credential|token|shadow|htdigest|pgpass|netrc|userlist|(^|[._-])(env|key|pass|pw|psk|creds?|auth|auth.txt|p12|pfx|jks|keytab|users)$|^\.env|^id_[a-z0-9]+$`)
	privateKey = model.Pattern(`PRIVATE KEY|AGE-SECRET-KEY-|OpenVPN Static key`)
	hash       = model.Pattern(`\$(1|2[abxy]?|5|6|7|y|apr1|argon2\w*|pbkdf2[\w-]*)\$[\w./$=,+]{12}|\{(S?SHA\d*|S?MD5|PLAIN|CRYPT)\}\S|SCRAM-SHA-256\$`)

	// In the next three patterns, each capture group is a secret value.
	certain = model.Pattern(`://[^\s/:@]*:([^\s/@]+)@|\b(?i:mysql|mariadb|7z|(?:un)?rar\b).* -p` + quoted +
		`|\b(?:(?:sshpass|mongo\w*|login)\b.* -p|redis-cli\b.* -a|(?:\w+_[ps]ub|ipmitool|sqlcmd|(?:un)?zip)\b.* -P|ldap\w+\b.* -w|openssl\b.* -k\b) ?` + quoted +
		`|(?: -[uU] ?| -[a-zA-Z46#]{1,7}[uU] ?|\buser[ =]|\bauth[ =])["']?[\w.@-]+[:,%]([^\s"']+)|\ballow [\w.-]+:["']?([^\s"':]*[g-zG-Z][^\s"']*)|(?i:identified by|bearer) ` + quoted +
		`|(?:new PDO|mysqli?(?:_p?connect)?) ?\([^,\n]+,[^,\n]+, *` + quoted + `|\.login\([^,\n]+, *` + quoted + `|:([^\s"']+)["']? *\| *(?:sudo )?chpasswd` +
		`|:([^\s:@"']+)@(?:tcp|unix)\(|\bauth ?= ?\([^,]+, *` + quoted + `|^(?:createUser|com2sec6?|MONITOR \S+@\S+) +\S+ +\S+ +` + quoted + `|^user .* >(\S+)` +
		`|(?i:basic_?auth) +\S+ +` + quoted + `| \w+:([^\s:@/]+)@[\w.-]+:\d|echo (?:-n )?` + quoted + ` *\|.*(?:-pass|sudo -S)`)
	assigned = model.Pattern(`(?i)(?:` + keyword + `\d*|_auth|"auth|(?:passw(?:or)?d|\bpass|secret|token)_\w+)` +
		`(?:["']?\]?[ \t]*(?:=>|:=|=|:-|:)|["'],|["']?>|["'] +value=)[ \t]*(?:["']?\$\{\w+:?[-=])?` + quoted)
	spaced = model.Pattern(`(?i)` + keyword + `[ \t]+` + quoted)

	// harmless matches values that are not secret: booleans, small numbers, addresses, paths and variables.
	harmless = model.Pattern(`(?i)^(yes|no|on|off|true|false|none|null|required|requisite|optional|sufficient|files|compat|all|localhost|[=:{(\[*-]|-?\d{1,5}[a-z]{0,2}|` +
		`\d+(\.\d+){3}([/:]\d+)?|-?::1?|(\w+:)?(~|\./|/|//)[\w./:$@{}%*-]*|\$[{(].*|\$[a-z_]+|\$\d|\[success=.*)$`)
	public   = model.Pattern(`(?s)-----BEGIN (CERTIFICATE|PGP PUBLIC|PUBLIC|DH PARAM).*?-----END|\b(ssh|ecdsa)-[\w-]+ AAAA\S+|sha\d+[:-]\S+`)
	longWord = model.Pattern(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[A-Za-z0-9+]{12,}`)
	// continued matches a line break inside a shell command, function call or YAML value.
	continued = model.Pattern(`(?:\\|([(,]|(?i:password|secret|token):)(?: *[|>]-?)?)\r?\n[ \t]*`)
	// chosen matches a typical human-chosen password: a word with digits.
	chosen = model.Pattern(`^[\w!#$&*+?-]*([A-Z][a-z]{3,}[!#_-]?\d|[A-Z][a-z]*\d[a-z][a-zA-Z]{2}|[a-z]{5}[!#]?\d\d)[\w!#$&*+?-]*$`)
	// literal matches a password assignment whose value looks like a number or a variable.
	literal   = model.Pattern(`(?i)^pass(word)? *= *(["']?\d{4}|'\$\w)`)
	technical = model.Pattern(`(?i)chacha|curve|nistp|prime|ffdhe|sntrup|mlkem|group\d|base\d|sha-?\d|imap4|apache|latin|python|server|^[$-]`)
	notSecret = model.Pattern(`NOPASSWD|(proxy|fastcgi|uwsgi)_pass|password_(encryption|cost)`)
	isComment = model.Pattern(`^\s*(#|;|//|\*|/\*)`)
)

// Finder detects secrets. It remembers their values, to recognize them in other files even without a keyword such as
// "password".
type Finder struct{ values []string }

// Add remembers secret values. It skips short values and plain words, which would match everywhere.
func (f *Finder) Add(values ...string) {
	for _, v := range values {
		isWord := !strings.ContainsFunc(v, func(r rune) bool { return !unicode.IsLetter(r) })
		if len(v) >= 6 && (!isWord || len(v) >= 12) && !slices.Contains(f.values, v) {
			f.values = append(f.values, v)
		}
	}
}

// Learn remembers the secrets in a file.
func (f *Finder) Learn(name, text string) {
	if strings.Contains(text, "\x00") {
		return
	}
	f.Add(listValues(text)...)
	if !HasSecretName(name) || privateKey().MatchString(text) {
		return
	}
	for line := range strings.Lines(text) { // as in .pgpass, the password ends the line
		line = strings.TrimSpace(line)
		last := line[strings.LastIndexAny(line, ": \t")+1:]
		if !isComment().MatchString(line) && !strings.Contains(line, "=") && !harmless().MatchString(last) {
			f.Add(last)
		}
	}
}

// HasSecretName reports whether the name of a file suggests a secret.
func HasSecretName(name string) bool {
	return secretName().MatchString(path.Base(name)) && path.Dir(name) != "/etc/pam.d"
}

// Judge returns the reason why text is considered secret, or "".
func (f *Finder) Judge(text string) string {
	switch {
	case slices.ContainsFunc(f.values, func(v string) bool { return strings.Contains(text, v) }):
		return "it has a password"
	case privateKey().MatchString(text):
		return "it has a private key"
	case strings.Contains(text, "\x00"):
		return ""
	case hash().MatchString(text):
		return "it has the hash of a password"
	case listValues(text) != nil:
		return "it has a password"
	}
	text = public().ReplaceAllString(text, "")
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \t\r\n\"'`=:%,;@(){}<>", r) })
	if slices.ContainsFunc(longWord().FindAllString(text, -1), looksRandom) || slices.ContainsFunc(words, looksChosen) {
		return "it has a word that looks like a password"
	}
	return ""
}

func looksChosen(word string) bool {
	return len(word) >= 8 && chosen().MatchString(word) && !technical().MatchString(word)
}

// IsPublic reports whether text contains only certificates and public keys.
func IsPublic(text string) bool { return onlyPublic().MatchString(text) }

var onlyPublic = model.Pattern(`^(\s*(-----BEGIN (CERTIFICATE|PUBLIC KEY|DH PARAMETERS)-----[\w\s+/=]+-----END [A-Z ]+-----|(ssh|ecdsa)-[\w-]+ AAAA[\w+/=]+( \S+)?))+\s*$`)

// HasLogin reports whether text contains a URL with a password or token.
func HasLogin(text string) bool { return login().MatchString(text) }

var login = model.Pattern(`https?://[^\s/@]+@|://[^\s/:@]*:[^\s/@]+@|[?&]\w*(token|key|secret)=`)

// IsPlainSetting reports whether a line is a key followed only by booleans, small numbers, addresses or paths.
func IsPlainSetting(line string) bool {
	words := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(" \t=\"',;", r) })
	return len(words) > 1 && !slices.ContainsFunc(words[1:], func(word string) bool { return !harmless().MatchString(word) })
}

func listValues(text string) (values []string) {
	text = notSecret().ReplaceAllString(text, "")
	for line := range strings.Lines(text + "\n" + continued().ReplaceAllString(text, "$1 ")) {
		matches := append(certain().FindAllStringSubmatch(line, -1), assigned().FindAllStringSubmatch(line, -1)...)
		for _, match := range spaced().FindAllStringSubmatch(line, -1) {
			isProse := isComment().MatchString(line) && !strings.ContainsAny(match[0], "0123456789")
			if !isProse {
				matches = append(matches, match)
			}
		}
		for _, match := range matches {
			v := strings.Join(match[1:], "")
			if !harmless().MatchString(v) || looksChosen(v[1:]) || literal().MatchString(match[0]) {
				values = append(values, v)
			}
		}
	}
	return values
}

// looksRandom reports whether a word alternates between digits, lower case and upper case more often than a name would.
func looksRandom(word string) bool {
	class := func(c byte) byte { return c >> 5 }
	changes := 0
	for i := 1; i < len(word); i++ {
		isCapitalised := class(word[i-1]) == class('A') && class(word[i]) == class('a')
		if class(word[i-1]) != class(word[i]) && !isCapitalised {
			changes++
		}
	}
	return changes >= min(max(5, len(word)/4), 9)
}
