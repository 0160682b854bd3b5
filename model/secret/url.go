package secret

import (
	"bytes"
	"strings"

	"github.com/settle-cm/settle/model"
)

// The credentials of a URL are a secret only between these delimiters, which stay visible. So a
// password such as "git" is hidden in its URL, and nowhere else.
const beforeCredentials, afterCredentials = "://", "@"

// credentialsForm matches a user with a password. Over HTTP it also matches a user alone, which may be a token.
var credentialsForm = model.Pattern(`(?i)(https?)://[^\s/?#"<>]+@|://[^\s/?#"<>:]*:[^\s/?#"<>]+@`)

// beforePassword is the delimiter of a password in the query, where databases take it.
const beforePassword = "password="

// queryForm matches a password in a match of urlForm. PostgreSQL takes that of a client's key as sslpassword.
var (
	urlForm   = model.Pattern(`://[^\s"<>]+`)
	queryForm = model.Pattern(`(?i)([?&;](?:ssl)?)(` + beforePassword + `)([^&;#]+)`)
)

// isInQuery reports whether some credentials are a password of the query. Drivers take its key in any case.
func isInQuery(credentials string) bool {
	return len(credentials) > len(beforePassword) && strings.EqualFold(credentials[:len(beforePassword)], beforePassword)
}

// ListCredentials returns the credentials of the URLs in a text, as values for New.
func ListCredentials(text string) (values []string) {
	if !strings.Contains(text, beforeCredentials) {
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

// HideCredentials returns a text with *** in place of the credentials of its URLs.
func HideCredentials(text string) string {
	if !strings.Contains(text, beforeCredentials) {
		return text
	}
	text = credentialsForm().ReplaceAllString(text, "${1}"+beforeCredentials+replacement+afterCredentials)
	return urlForm().ReplaceAllStringFunc(text, func(url string) string { return queryForm().ReplaceAllString(url, "${1}${2}"+replacement) })
}

// ListTokens returns the parts of some credentials that are unlikely to be an ordinary word or name,
// and so can be hidden outside of their URL too.
func ListTokens(credentials string) (tokens []string) {
	shortest := []int{20, 10} // of a user, and of a password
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

// narrow returns the part of a match in a text that is replaced.
func narrow(text []byte, from, to int) (int, int) {
	switch match := text[max(from, 0):to]; {
	case bytes.HasPrefix(match, []byte(beforeCredentials)) && bytes.HasSuffix(match, []byte(afterCredentials)):
		return from + len(beforeCredentials), to - len(afterCredentials)
	case isInQuery(string(match)):
		return from + len(beforePassword), to
	}
	return from, to
}
