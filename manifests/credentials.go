package manifests

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// listCredentials returns the URL credentials in resource properties, for redaction. Before edition 3 it omits credentials
// that also appear in a resource's name or identity: a secret there would cause a warning, and the object would get no
// ownership record.
func (l *loaded) listCredentials() []string {
	all := slices.Clone(l.env.Credentials())
	if model.HidesURLCredentials.In(l.manifest.Edition) || len(all) == 0 {
		for _, credentials := range l.env.Credentials() {
			all = append(all, secret.ListTokens(credentials)...)
		}
		return all
	}
	shown := map[string]bool{}
	for i := range l.entries.Resources {
		r := &l.entries.Resources[i]
		names := append([]string{r.Name, r.Alias}, r.Tags...)
		for _, c := range r.Objects {
			if c.Role != model.RoleNeeds { // skip dependencies, such as a `line`'s text: they are not recorded
				names = append(names, c.Name)
			}
		}
		for _, name := range names {
			if !strings.Contains(name, "://") {
				continue
			}
			for _, credentials := range all {
				if !shown[credentials] && strings.Contains(name, credentials) { // match after any URL scheme, like the redactor
					l.sink.Note(model.Problem{Pos: r.Pos, Advice: model.Advice{
						Message:    "the credentials of a URL are in the name or the identity of this resource, so they are not hidden",
						Suggestion: "give them in another property",
					}})
					shown[credentials] = true
				}
			}
		}
	}
	return slices.DeleteFunc(all, func(credentials string) bool { return shown[credentials] })
}
