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

// isRepository reports whether an argument is a URL or path rather than a role name.
func isRepository(word string) bool { return strings.ContainsAny(word, `/\:.`) }

// isPath reports whether source is a local path. As in git, a colon before the first slash makes it a URL.
func isPath(source string) bool {
	first, _, _ := strings.Cut(source, "/")
	return !strings.Contains(first, ":")
}

// passwordForm matches USER:PASSWORD@HOST, which git would read as a path on the host USER.
var passwordForm = model.Pattern(`^[^/@]*:[^/]*@`)

// removeCredentials returns source without credentials, safe to store and print. Its errors never quote source.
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
	default: // even a bare user name may be a token
		u.User = nil
	}
	return u.String(), nil
}

// trimSource strips trailing slashes and .git, so that equivalent URLs compare equal.
func trimSource(source string) string {
	return strings.TrimRight(strings.TrimSuffix(strings.TrimRight(source, "/"), ".git"), "/")
}

// deriveName derives a type name from the URL of a single-type repository.
func deriveName(source string) string {
	base := path.Base(strings.ReplaceAll(trimSource(source), ":", "/"))
	return strings.NewReplacer("-", "_", ".", "_").Replace(strings.ToLower(base))
}

// notRefForm matches strings that git would read as an option, a refspec or a revision expression.
var notRefForm = model.Pattern(`^$|^[-+]|[\x00-\x20:*?^~\[\\]|\.\.|@\{`)

func checkRef(ref string) error {
	if notRefForm().MatchString(ref) {
		return exit.Refuse(exit.Usage, "the ref %q is no name of a tag, a branch or a commit", ref)
	}
	return nil
}

// hideCredentials removes the credentials in source from a git error message, including the form without a scheme that ssh
// prints.
func hideCredentials(message, source string) string {
	if u, err := url.Parse(source); err == nil {
		if password, _ := u.User.Password(); password != "" {
			message = strings.ReplaceAll(message, ":"+password+"@", "@")
		}
	}
	return secret.HideCredentials(message)
}
