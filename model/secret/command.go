package secret

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// commandPrefix begins the id of a command.
const commandPrefix = "exec#"

// noValue matches URL credentials that end in a shell variable, or that are already hidden.
var noValue = model.Pattern(`(^://|[:=])["']?(\$\{?[A-Z_][A-Z0-9_]*\}?|\*\*\*)['@]?$`)

// ListCommandCredentials is ListCredentials for a command line. It omits credentials that a shell variable supplies,
// as in https://ci:$TOKEN@example.org, and the tag in an image reference such as docker://alpine:3@sha256:….
func ListCommandCredentials(command string) (values []string) {
	for _, found := range ListCredentials(command) {
		if isInQuery(found) {
			found, _, _ = strings.Cut(found, "'") // the quote that ends the URL
		}
		if !noValue().MatchString(found) && !isEmptyOrImageTag(command, found) {
			values = append(values, found)
		}
	}
	return values
}

func isEmptyOrImageTag(command, credentials string) bool {
	return strings.EqualFold(credentials, beforePassword) || strings.Contains(command, credentials+"sha256:")
}

// HideInCommand replaces the results of ListCommandCredentials with ***. The name of an `exec` passes through it,
// because the name may be the command, and ids are stored and printed without redaction.
func HideInCommand(command string) string {
	credentials := ListCommandCredentials(command)
	if credentials == nil {
		return command
	}
	return build(credentials).Redact(command)
}

// HideInID is HideInCommand for the id of a command, or a reference to it. It returns other ids unchanged.
func HideInID(id string) string {
	if !strings.HasPrefix(id, commandPrefix) {
		return id
	}
	return HideInCommand(id)
}
