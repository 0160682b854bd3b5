package origins

import (
	"net/url"
	"path"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// defaultRef is the default branch of a repository.
const defaultRef = "HEAD"

// isRepository reports whether an operand is a URL or a path, and so no name of a role.
func isRepository(word string) bool { return strings.ContainsAny(word, `/\:.`) }

// isPath follows git, for which a colon before the first slash makes a URL.
func isPath(source string) bool {
	first, _, _ := strings.Cut(source, "/")
	return !strings.Contains(first, ":")
}

// passwordForm matches USER:PASSWORD@HOST, which git would take for a path on the host USER.
var passwordForm = model.Pattern(`^[^/@]*:[^/]*@`)

// removeCredentials returns a source as it may be stored and shown. Its errors do not quote the source.
func removeCredentials(source string) (string, error) {
	if strings.HasPrefix(source, "-") {
		return "", exit.Refuse(exit.Usage, "the URL begins with a dash: write ./ before such a path")
	}
	if passwordForm().MatchString(source) {
		return "", exit.Refuse(exit.Usage, "the URL has a password but no scheme: begin it with https://")
	}
	if !strings.Contains(source, "://") || strings.HasPrefix(source, "file://") {
		return source, nil
	}
	u, err := url.Parse(source)
	switch {
	case err != nil, strings.Contains(u.EscapedPath()+u.Opaque, "@"):
		return "", exit.Refuse(exit.Usage, "the URL is not valid: write SCHEME://HOST/PATH, and percent-encode special characters; give a version with --ref")
	case strings.ContainsAny(source, "?#"):
		return "", exit.Refuse(exit.Usage, "the URL has a part after ? or #: give a version with --ref, and a token with a credential helper of git")
	case u.User == nil:
		return source, nil
	case strings.Contains(u.Scheme, "ssh"):
		u.User = url.User(u.User.Username())
	default: // a user alone may be a token
		u.User = nil
	}
	return u.String(), nil
}

// trimSource removes the endings that make no other repository of a source.
func trimSource(source string) string {
	return strings.TrimRight(strings.TrimSuffix(strings.TrimRight(source, "/"), ".git"), "/")
}

// deriveName returns the name for a repository that is one type.
func deriveName(source string) string {
	base := path.Base(strings.ReplaceAll(trimSource(source), ":", "/"))
	return strings.NewReplacer("-", "_", ".", "_").Replace(strings.ToLower(base))
}

// notRefForm matches what git would take for an option, a refspec or an expression.
var notRefForm = model.Pattern(`^$|^[-+]|[\x00-\x20:*?^~\[\\]|\.\.|@\{`)

func checkRef(ref string) error {
	if notRefForm().MatchString(ref) {
		return exit.Refuse(exit.Usage, "the ref %q is no name of a tag, a branch or a commit", ref)
	}
	return nil
}

// hideCredentials takes the credentials of a source out of a message of git. ssh repeats them without the scheme.
func hideCredentials(message, source string) string {
	if u, err := url.Parse(source); err == nil {
		if password, _ := u.User.Password(); password != "" {
			message = strings.ReplaceAll(message, ":"+password+"@", "@")
		}
	}
	return secret.HideCredentials(message)
}
