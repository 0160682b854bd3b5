package secret

import (
	"bytes"
	"strings"

	"github.com/settle-cm/settle/model"
)

// URL credentials are redacted only between these delimiters, which stay visible. So a password such as "git" is hidden in
// its URL, and nowhere else.
const beforeCredentials, afterCredentials = "://", "@"

// credentialsForm matches user:password@ in a URL. For HTTP(S) it also matches a bare user, which may be a token.
var credentialsForm = model.Pattern(`(?i)(https?)://[^\s/?#"<>]+@|://[^\s/?#"<>:]*:[^\s/?#"<>]+@`)

// beforePassword precedes a password in a URL query, as used in database URLs.
const beforePassword = "password="

// urlForm matches a URL, and queryForm a password in its query. PostgreSQL uses sslpassword for the passphrase of a client
// key.
var (
	urlForm   = model.Pattern(`://[^\s"<>]+`)
	queryForm = model.Pattern(`(?i)([?&;](?:ssl)?)(` + beforePassword + `)([^&;#]+)`)
)

// isInQuery reports whether credentials is a password= query parameter. Database drivers ignore the case of the key.
func isInQuery(credentials string) bool {
	return len(credentials) > len(beforePassword) && strings.EqualFold(credentials[:len(beforePassword)], beforePassword)
}

// ListCredentials returns the credentials of all URLs in text, in the form that New accepts.
func ListCredentials(text string) (values []string) {
	if !strings.Contains(text, beforeCredentials) || !strings.ContainsAny(text, afterCredentials+"=") {
		return nil
	}
	for _, match := range credentialsForm().FindAllString(text, -1) {
		values = append(values, match[strings.Index(match, beforeCredentials):])
	}
	for _, url := range urlForm().FindAllString(text, -1) {
		for _, match := range queryForm().FindAllStringSubmatch(url, -1) {
			values = append(values, match[2]+match[3])
		}
	}
	return values
}

// HideCredentials replaces the credentials of all URLs in text with ***.
func HideCredentials(text string) string {
	if !strings.Contains(text, beforeCredentials) {
		return text
	}
	text = credentialsForm().ReplaceAllString(text, "${1}"+beforeCredentials+replacement+afterCredentials)
	return urlForm().ReplaceAllStringFunc(text, func(url string) string { return queryForm().ReplaceAllString(url, "${1}${2}"+replacement) })
}

// ListTokens returns the user and password from credentials if they look like tokens rather than ordinary words. Tokens can
// be redacted outside their URL too.
func ListTokens(credentials string) (tokens []string) {
	shortest := []int{20, 10} // minimum length of a user and of a password
	user, password, _ := strings.Cut(strings.TrimSuffix(strings.TrimPrefix(credentials, beforeCredentials), afterCredentials), ":")
	if isInQuery(credentials) {
		user, password = "", credentials[len(beforePassword):]
	}
	for i, text := range []string{user, password} {
		plain := decodeURL(text)
		if len(plain) >= shortest[i] && strings.ContainsAny(plain, "0123456789") {
			tokens = append(tokens, text)
		}
	}
	return tokens
}

// OmitPasswords returns text without the passwords in its URLs, for a digest that a rotation must not change.
// The user stays, because it may select a database, or be a key that a build embeds.
func OmitPasswords(text string) string {
	for _, credentials := range ListCommandCredentials(text) {
		kept := beforePassword
		if !isInQuery(credentials) {
			user, _, _ := strings.Cut(strings.TrimPrefix(credentials, beforeCredentials), ":")
			kept = beforeCredentials + strings.TrimSuffix(user, afterCredentials) + afterCredentials
		}
		text = strings.ReplaceAll(text, credentials, kept)
	}
	return text
}

// TrimDelimiters returns the part of a value that a Redactor replaces. It is the whole value, unless the value is a result of
// ListCredentials.
func TrimDelimiters(value string) string {
	from, to := narrow([]byte(value), 0, len(value))
	return value[from:to]
}

// narrow shrinks the match text[from:to] to the part to redact, excluding the delimiters of URL credentials.
func narrow(text []byte, from, to int) (int, int) {
	switch match := text[max(from, 0):to]; {
	case bytes.HasPrefix(match, []byte(beforeCredentials)) && bytes.HasSuffix(match, []byte(afterCredentials)):
		return from + len(beforeCredentials), to - len(afterCredentials)
	case isInQuery(string(match)):
		return from + len(beforePassword), to
	}
	return from, to
}
