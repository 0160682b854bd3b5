package decode

import (
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// hideCredentials makes secrets of the URL credentials in a command or its environment. In a reference to a command,
// it replaces them with ***, as in that command's id.
func (d *decoder) hideCredentials(p *model.Property, v *model.Value) {
	switch p.Kind {
	case model.CommandLine, model.CommandLines, model.Environment:
		d.addCredentials(v)
	case model.Refs:
		d.rewriteNames(v, secret.HideInID)
	default:
	}
}

// hideCredentialsInNames replaces URL credentials with *** in the properties of an `exec` that contain bare names.
func (d *decoder) hideCredentialsInNames(body *model.Body) {
	for _, property := range []string{"alias", "steps"} {
		if v, has := body.Values[property]; has {
			d.rewriteNames(&v, secret.HideInCommand)
			body.Values[property] = v
		}
	}
}

// rewriteNames applies hide to a name or a list of names. The credentials also become secrets, because an error
// message can quote the manifest's line.
func (d *decoder) rewriteNames(v *model.Value, hide func(string) string) {
	if hidden := hide(v.Text); hidden != v.Text {
		d.env.AddCommandCredentials(v.Text)
		v.Text = hidden
	}
	for i := range v.Items {
		d.rewriteNames(&v.Items[i], hide)
	}
}

func (d *decoder) addCredentials(v *model.Value) {
	getText := func(p model.Placeholder) string { return p.Text }
	d.env.AddCommandCredentials(model.Fill(v.Text, v.Placeholders.Each(), getText))
	for i := range v.Items {
		d.addCredentials(&v.Items[i])
	}
	for i := range v.Pairs {
		d.addCredentials(&v.Pairs[i].Value)
	}
}

// restoreCredentials returns ref with the credentials that its name was written with, so that a digest changes with
// them. ref may have the prefix of an instance.
func (r *resource) restoreCredentials(ref model.Ref) model.Ref {
	if r.clearName == "" {
		return ref
	}
	ref.Name = strings.TrimSuffix(ref.Name, secret.HideInCommand(r.clearName)) + r.clearName
	return ref
}
