package secret

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
)

// This file decides which undeclared values are secrets, by their names.

// Level is how certain it is that a value is a secret.
type Level int

// The levels, in ascending order.
const (
	Plain Level = iota
	// Probable values are hidden in output and in the state. They may be ordinary settings, such as S3_KEY, so they change no
	// file mode, and still count as inputs.
	Probable
	// Token values are hidden too. Once an expression inserts a token, it is a declared secret.
	Token
)

// TokenLength is the length of the shortest token. A shorter value is often an ordinary word, as in
// POSTGRES_PASSWORD=postgres, and hiding that word would garble the output.
const TokenLength = 12

const (
	tokenWords = `TOKEN|SECRET|PASSWORD|(?:API|ACCESS|SECRET|PRIVATE)_KEY`
	// Words has the words that suggest a secret, in lower case. It is also a regular expression.
	Words = `pass|pw|psk|dsn|secret|token|key|salt|auth|credential|cookie|hook`
)

var (
	tokenName    = model.Pattern(`(?:` + tokenWords + `)$`)
	secretEnding = model.Pattern(`(?i)(?:` + Words + `|passw(?:or)?d|passphrase|[^d]pwd|hook_url|_pat|jwt)s?(?:_?\d+|_b(?:ase)?64)?$`)
	secretInside = model.Pattern(`SECRET|PASSWORD|(?:^|_)(?:TOKEN|API_?KEY|PRIVATE_KEY)_`)

	publicName    = model.Pattern(`(?:^|[_.-])(?:PUBLIC|PUBLISHABLE|PUB)(?:[_.-]|KEY)`)
	publicKeyName = model.Pattern(`(?i)pub(?:lic|lishable)?[_.-]?keys?$`)
	privateName   = model.Pattern(`SECRET|PASS|PRIVATE`)
	passwordName  = model.Pattern(`(?i)secret|pass|pwd|token`)
	// settingName matches the names that describe a secret, and the keys that identify something.
	settingName = model.Pattern(`(?:_(?:NAME|HEADER|TYPE|FILE|PATH|DIR|ARN|ENV|EXPIRY)|BYPASS|(?:PROJECT|ISSUE|STEP|GROUP|CACHE|SORT|PARTITION|SITE)_?KEY)$`)

	pathValue = model.Pattern(`^(?:(?:~|\.\.?|/[a-z_.-]{2,}|/Users|/Volumes)/\S*|[\w.-]+\.(?:pem|key|crt|json|p12|pub|gpg|asc|txt)|` +
		`[\w.-]+(?:/[\w.-]+)+\.[a-z][a-z\d]{1,3})$`)
	// secretReference matches the settings of Kubernetes that name a secret, as in image_pull_secret: registry-credentials.
	secretReference = model.Pattern(`(?i)(?:pull|tls|existing)_?secret=[a-z\d]+(?:[.-][a-z\d]+)+$`)
	numberedWord    = model.Pattern(`^[a-z]+\d+$`)
	publicKey       = model.Pattern(`^(?:(?:sk-)?(?:ssh|ecdsa)-\S+ AAAA|age1|-----BEGIN (?:PGP )?PUBLIC)`)
	urlValue        = model.Pattern(`^[a-z][a-z0-9+.-]*://\S*$`)
)

// RateName returns the highest level that a value with this name can have. Case does not matter.
func RateName(name string) Level {
	if !maySuggestSecret(name) {
		return Plain
	}
	name = strings.ToUpper(name)
	isPublic := publicName().MatchString(name) && !privateName().MatchString(name)
	switch isToken := tokenName().MatchString(name); {
	case isToken && !isPublic:
		return Token
	case isToken: // NEXT_PUBLIC_MAP_TOKEN belongs in a file that a web server can read
		return Probable
	case isPublic, settingName().MatchString(name):
		return Plain
	case secretEnding().MatchString(name), secretInside().MatchString(name):
		return Probable
	}
	return Plain
}

// maySuggestSecret is true for each name that one of the patterns for secrets matches. Other names skip the
// patterns, which are slow.
func maySuggestSecret(name string) bool {
	name = strings.ToLower(name)
	return Mentions(name) || strings.Contains(name, "_pat") || strings.Contains(name, "jwt")
}

// Rate returns the level of a variable's value.
func Rate(name, value string) Level {
	if !maySuggestSecret(name) {
		return Plain
	}
	value = strings.TrimSpace(value)
	isLong := IsLongEnough(value)
	if !isLong && (!isShortPassword(value) || !IsPasswordName(name)) {
		return Plain
	}
	switch level := RateName(name); {
	case level == Token && isLong && !refersToSecret(name, value):
		return Token
	case level == Token && isLong: // the value may be the secret itself, by chance
		return Probable
	case level == Plain, IsPath(value), publicKey().MatchString(value):
		return Plain
	case urlValue().MatchString(value) && !strings.Contains(strings.ToUpper(name), "HOOK"): // see ListURLSecrets
		return Plain
	}
	return Probable
}

// refersToSecret reports whether value looks like the path or the name of a secret that is stored elsewhere.
func refersToSecret(name, value string) bool {
	return IsPath(value) || secretReference().MatchString(name+"="+value)
}

// IsPasswordName reports whether a name suggests a credential. A name such as S3_KEY may identify an object instead.
func IsPasswordName(name string) bool { return passwordName().MatchString(name) }

// IsLongEnough reports whether value has TokenLength characters. An unexpanded GitHub expression does not count, because the
// warning about it has to stay readable.
func IsLongEnough(value string) bool {
	return utf8.RuneCountInString(strings.TrimSpace(value)) >= TokenLength && !strings.HasPrefix(value, "${{")
}

// isShortPassword reports whether value has at least eight characters, with a letter and a digit. A lower-case word with a number, such as
// postgres16, is too likely to occur in other output.
func isShortPassword(value string) bool {
	const shortest = 8
	return len(value) >= shortest && !strings.HasPrefix(value, "${{") && !numberedWord().MatchString(value) &&
		strings.ContainsFunc(value, unicode.IsDigit) && strings.ContainsFunc(value, unicode.IsLetter)
}

// IsPath reports whether value looks like the path of a file, as in tls_private_key: /etc/ssl/app.key.
func IsPath(value string) bool { return pathValue().MatchString(value) }

// IsFieldName reports whether a field of a document that has secrets, such as clientSecret, is a secret at any length.
func IsFieldName(name string) bool {
	return secretEnding().MatchString(name) && !publicKeyName().MatchString(name) && !settingName().MatchString(strings.ToUpper(name))
}

// Mentions reports whether text contains one of Words. It is for places where hiding too much affects little else, such as
// the settings of an encrypted file.
func Mentions(text string) bool {
	text = strings.ToLower(text)
	for word := range strings.SplitSeq(Words, "|") {
		if strings.Contains(text, word) {
			return true
		}
	}
	return false
}

// ListInVariables returns the values of the NAME=VALUE pairs that have at least the given level, and the results of
// ListURLSecrets for all values.
func ListInVariables(pairs []string, least Level) (values []string) {
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		if Rate(name, value) >= least {
			values = append(values, value)
		}
		values = append(values, ListURLSecrets(value)...)
	}
	return values
}

// ListURLSecrets returns the credentials of the URLs in value, which are hidden only inside a URL. A password that looks like
// a token follows its credentials, so that it is also hidden alone. A password such as "postgres" is not, because hiding it
// would spoil a dump. The order must not change, because a state that travels stores indexes into the result.
func ListURLSecrets(value string) (values []string) {
	for _, credentials := range ListCommandCredentials(value) {
		values = append(append(values, credentials), ListTokens(credentials)...)
	}
	return values
}
