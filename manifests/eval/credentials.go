package eval

import (
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
)

// noteCredentials records the credentials of URLs in an instance's property value, for redaction.
func (e *Env) noteCredentials(v *variable, of any) {
	if v.scope == nil || !v.scope.isClosed {
		return
	}
	value.EachScalar(of, func(scalar any) {
		text, _ := value.Text(scalar)
		for _, found := range secret.ListCredentials(text) {
			e.credentials.Add(found)
		}
	})
}

// AddCommandCredentials records the credentials of URLs in a command, for redaction.
func (e *Env) AddCommandCredentials(command string) {
	for _, found := range secret.ListCommandCredentials(command) {
		e.credentials.Add(found)
	}
}

// Credentials returns the URL credentials found in commands and in the properties of instances.
// See secret.ListCredentials.
func (e *Env) Credentials() []string { return e.credentials.Values() }
