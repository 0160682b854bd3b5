package eval

import (
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
)

// noteCredentials notes the credentials of the URLs in the value of a type's property.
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

// Credentials returns the credentials of the URLs in the properties of types, as secret.ListCredentials has them.
func (e *Env) Credentials() []string { return e.credentials.Values() }
